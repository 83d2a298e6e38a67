import type { Fields } from "@drover/lib/definitions/problem";
import type { Settings } from "../../components/apps/app-settings";
import { declaredApps } from "../../components/apps/declared-apps";
import { appsIn } from "../../operations/workloads/members";
import type { Environment } from "../../stacks/environment";
import type { Service } from "./service";

/** An app records its service and its settings in labels, so that an update from any host keeps them. */
const [serviceLabel, settingsLabel] = ["DROVER_SERVICE", "DROVER_SETTINGS"];

const labelsOf = (app: { labels?: unknown } | undefined) => (app?.labels ?? {}) as Record<string, string | undefined>;

/** The name of the service that an app was installed with. */
export const installedBy = (app: { labels?: unknown }): string | undefined => labelsOf(app)[serviceLabel];

/** The settings that an app was installed with, by field. */
export function recordedSettings(app: Fields | undefined): Settings {
  return Object.fromEntries(new URLSearchParams(labelsOf(app)[settingsLabel]));
}

export function withRecord(app: Fields, service: string, settings: Settings): Fields {
  const entries = new URLSearchParams(Object.entries(settings).filter(([, value]) => value !== ""));
  entries.sort();
  const recorded = String(entries);
  return {
    ...app,
    labels: { ...labelsOf(app), [serviceLabel]: service, ...(recorded && { [settingsLabel]: recorded }) },
  };
}

/** The keys of `drover:apps` that declare the service's apps and jobs, by their ids. */
export function declaringKeys({ workloads }: Service, environment: Environment): Map<string, string> {
  const { apps, groups, jobs } = declaredApps(environment);
  const all = [
    ...[...apps, ...groups].flatMap(({ name, definition }) => appsIn(definition).map(({ id }) => [id, name] as const)),
    ...jobs.flat().map(({ name, definition }) => [definition.name, name] as const),
  ];
  return new Map(all.filter(([id]) => workloads.some((workload) => workload.id === id)));
}

/** @throws Error if Pulumi manages the service, because `up` and the command would undo each other's changes */
export function assertUndeclared(service: Service, environment: Environment, stack: string, advice: string): void {
  const [key] = declaringKeys(service, environment).values();
  if (key) throw new Error(`${service.name} is declared in drover:apps.${key}. ${advice}: drover up ${stack}`);
}
