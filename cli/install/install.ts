import type { Fields } from "@drover/lib/definitions/problem";
import { nameOf, type Workload } from "@drover/lib/definitions/workloads";
import type { VolumeReport } from "@drover/lib/volume-report";
import { appFolder, inRegistry } from "../../components/apps/app-folder";
import { foldersIn, withImages } from "../../components/apps/app-images";
import {
  blockVolumesOf,
  type Settings,
  settingsFor,
  shortName,
  volumeSetting,
  withSettings,
} from "../../components/apps/app-settings";
import { withRegistryImages } from "../../components/apps/install-file";
import type { Environment } from "../../stacks/environment";
import { assertValid, awaitPlan, sendPlan } from "../apps/deploy-plan";
import { tryGet } from "../apps/find";
import { planDeployment, summarizeStep } from "../apps/plan";
import { pushToRegistry } from "../apps/push";
import type { RunningCluster } from "../cluster/cluster";
import { say } from "../terminal/progress";
import { confirmReplacement, existingVolumes, running } from "./existing";
import { installedBy, recordedSettings, withRecord } from "./installed";
import { secretsOf, withSecrets } from "./secrets";
import { appsOf, type Service, zoneSettings } from "./service";

/** Whether the cluster has all of a service's apps, pods and jobs. */
export async function isInstalled(cluster: RunningCluster, { workloads }: Service): Promise<boolean> {
  return (await Promise.all(workloads.map(({ kind, id }) => tryGet(cluster, kind, id)))).every(Boolean);
}

/** An app with its settings. Those that are not given keep their current values, as do its volumes and its number of instances. */
function configuredApp(service: Service, app: Workload, current: Fields | undefined, zones: Settings, given: Settings) {
  const { instances, ...changed } = settingsFor(app.id, given);
  const volume = current ? volumeSetting(app.value, current) : "";
  if (volume !== "" && changed.volume === undefined) {
    say(`${nameOf(app)} keeps its volume ${volume}. To change that, use: --set ${shortName(app.id)}.volume=<name>`);
  }
  const chosen = Object.entries({ ...recordedSettings(current), volume, ...changed }).filter(
    ([field, value]) => value !== "" && !Object.hasOwn(service.secrets, field),
  );
  const settings = { ...settingsFor(app.id, zones), ...Object.fromEntries(chosen) };
  const value = withSettings(app.value, {
    ...settingsFor(app.id, service.settings),
    ...settings,
    ...(instances && { instances }),
  });
  if (instances !== undefined || !current || current.instances === (value.instances ?? 1)) {
    return withRecord(value, service.name, settings);
  }
  say(`${nameOf(app)} keeps its ${current.instances} instances. To change that, use: drover scale ${nameOf(app)}`);
  return withRecord({ ...value, instances: current.instances }, service.name, settings);
}

/** A digest of the folder's own image, as `drover push` prints it, would keep the app on an old build. */
function withoutOwnDigest(value: Fields, name: string): Fields {
  const image = inRegistry + name;
  return JSON.parse(JSON.stringify(value), (_, text) =>
    typeof text === "string" && text.startsWith(`${image}@sha256:`) ? image : text,
  );
}

async function configured(
  cluster: RunningCluster,
  service: Service,
  zones: Settings,
  given: Settings,
): Promise<Workload[]> {
  const secrets = await secretsOf(cluster, service, given);
  const workloads: Workload[] = [];
  for (const workload of service.workloads) {
    const { kind, id } = workload;
    const own =
      kind === "app" ? configuredApp(service, workload, await tryGet(cluster, kind, id), zones, given) : workload.value;
    const value = withRegistryImages(withSecrets({ ...workload, value: own }, secrets), service);
    workloads.push({ ...workload, value: appFolder(service.name) ? withoutOwnDigest(value, service.name) : value });
  }
  return workloads;
}

/** @throws Error if `volumeGb` names another size for a volume that exists, because only a new volume takes it */
async function assertSizesApply(cluster: RunningCluster, service: Service, given: Settings): Promise<void> {
  const wanted = appsOf(service).flatMap(({ id, value }) => {
    const { volumeGb } = settingsFor(id, given);
    return volumeGb
      ? blockVolumesOf(withSettings(value, given)).map((name) => ({ name, sizeGb: Number(volumeGb) }))
      : [];
  });
  if (wanted.length === 0) return;
  const { volumes } = await cluster.request<VolumeReport>("frontDoor", "/api/volumes");
  const other = volumes.find((each) => wanted.some(({ name, sizeGb }) => name === each.name && sizeGb !== each.sizeGb));
  if (!other) return;
  throw new Error(
    `volumeGb applies only to new volumes, and ${other.name} exists with ${other.sizeGb} GB. docs/storage.md describes how to grow it. Nothing was changed`,
  );
}

/**
 * The default zones. A cloud's volume cannot leave its zone, which the cluster does not report, so a running app with a
 * volume gets no new pin.
 */
async function defaultZones(
  cluster: RunningCluster,
  service: Service,
  environment: Environment,
  given: Settings,
): Promise<Settings> {
  const zones = { ...zoneSettings(service, environment) };
  const current = await running(cluster, service);
  for (const app of appsOf(service)) {
    const key = `${shortName(app.id)}.zone`;
    if (!zones[key] || settingsFor(app.id, given).zone !== undefined) continue;
    const [volume] = await existingVolumes(cluster, [app]);
    if (!volume) continue;
    if (current.some(({ id }) => id === app.id)) zones[key] = "";
    else
      say(
        `warning: ${nameOf(app)} is pinned to zone ${zones[key]}. If its volume ${volume} is in another, add --set ${key}=<zone>`,
      );
  }
  return zones;
}

async function withPushedImages(cluster: RunningCluster, service: Service, workloads: Workload[]): Promise<Workload[]> {
  const folders = foldersIn(workloads.map(({ value }) => value));
  if (appFolder(service.name) === service.folder && !folders.includes(service.name)) {
    say(`warning: the Dockerfile is not built, because no definition has the image ${inRegistry}${service.name}`);
  }
  const images = new Map<string, string>();
  for (const folder of folders) {
    images.set(folder, (await pushToRegistry(cluster, appFolder(folder) ?? "")).slice(inRegistry.length));
  }
  return workloads.map((each) => ({ ...each, value: withImages(each.value, (folder) => images.get(folder) ?? "") }));
}

/** Builds, pushes and deploys a service, waits until it is healthy, and prints how to connect. */
export async function installService(
  cluster: RunningCluster,
  service: Service,
  { environment, given, timeoutSeconds }: { environment: Environment; given: Settings; timeoutSeconds: number },
): Promise<void> {
  await confirmReplacement(cluster, service);
  await assertSizesApply(cluster, service, given);
  const workloads = await configured(cluster, service, await defaultZones(cluster, service, environment, given), given);
  // A build takes minutes, so reject the definitions first.
  assertValid(await planDeployment(cluster, workloads));
  const plan = await planDeployment(cluster, await withPushedImages(cluster, service, workloads), { strict: false });
  await sendPlan(cluster, plan, timeoutSeconds);
  for (const step of plan.steps) say(summarizeStep(step));
  const dropped = (await cluster.marathon.apps()).filter(
    (app) => installedBy(app) === service.name && !workloads.some(({ id }) => id === app.id),
  );
  for (const name of dropped.map(nameOf)) {
    say(`${name} is no longer defined, and is kept. To remove it, run: drover remove ${name}`);
  }
  await awaitPlan(cluster, plan, timeoutSeconds, service.connect ? () => {} : undefined);
  if (service.connect) process.stdout.write(`${service.connect.trimEnd()}\n`);
}
