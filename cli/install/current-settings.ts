import { isSealed } from "@drover/lib/sealed-secret";
import { type Settings, settingsFor, shortName, volumeSetting, withSettings } from "../../components/apps/app-settings";
import type { ClusterApi } from "../cluster/api";
import type { RunningCluster } from "../cluster/cluster";
import { running } from "./existing";
import { recordedSettings } from "./installed";
import { secretInUse, variablesOf } from "./secrets";
import { appsOf, type Service } from "./service";

/** The `--set` values that reproduce a running service, with its sealed secrets. Those in `given` take precedence. */
export async function currentSettings(cluster: ClusterApi, service: Service, given: Settings = {}): Promise<Settings> {
  const settings: Record<string, string> = {};
  for (const { id, value } of await running(cluster, service)) {
    for (const [variable, text] of Object.entries(variablesOf(value))) {
      if (Object.hasOwn(service.secrets, variable) && isSealed(text)) settings[variable] ??= text;
    }
    const defined = appsOf(service).find((app) => app.id === id);
    if (!defined) continue;
    const isScaled = value.instances !== (withSettings(defined.value, service.settings).instances ?? 1);
    const volume = volumeSetting(defined.value, value);
    const own = { ...recordedSettings(value), volume, ...(isScaled && { instances: String(value.instances) }) };
    for (const [field, text] of Object.entries(own).filter(([, text]) => text !== "")) {
      if (!Object.hasOwn(settingsFor(id, given), field)) settings[`${shortName(id)}.${field}`] = text;
    }
  }
  return { ...settings, ...given };
}

/** The settings with which to declare a service. @throws Error if a new secret would replace one that is in use */
export async function settingsToDeclare(cluster: RunningCluster, service: Service, given: Settings): Promise<Settings> {
  const settings = await currentSettings(cluster, service, given);
  for (const [variable, source] of Object.entries(service.secrets)) {
    if (source !== "generate" || Object.hasOwn(settings, variable)) continue;
    if ((await secretInUse(cluster, service, variable, settings)) === undefined) continue;
    throw new Error(
      `${service.name} runs with ${variable} in plain text. Seal it with \`drover secrets seal\`, and add --set ${variable}=<the result>. Nothing was changed`,
    );
  }
  return settings;
}
