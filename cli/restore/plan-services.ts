import { isDeepStrictEqual } from "node:util";
import { namedVolumesIn } from "@drover/lib/framework/docker-volumes";
import { rules } from "@drover/lib/marathon/dry-run";
import { completeApp } from "@drover/lib/marathon/model/app-definition";
import { readNewApp } from "@drover/lib/marathon/model/app-request";
import { blockVolumesOf } from "@drover/lib/marathon/model/block-volumes";
import { absoluteId, ancestorsOf, isWithin, parentOf } from "@drover/lib/marathon/model/path-id";
import { readPod } from "@drover/lib/marathon/model/pod-request";
import { appPorts, withServicePorts } from "@drover/lib/marathon/model/ports";
import { persistentVolumes, residencyProblems } from "@drover/lib/marathon/model/residency";
import { isPod, type Unversioned } from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition } from "@drover/lib/marathon/types";
import { appLoss, type DataLoss } from "../../operations/data/losses";
import type { Definition } from "../../operations/workloads/definition";
import { persistentPaths } from "../../operations/workloads/members";
import { changedFields, type Definitions, type GroupDefinition, type PlanInput, type RestoreStep } from "./definitions";
import { isEverything, selectsApp } from "./selection";

/** What happens to an app or a pod, which Marathon calls services. */
export interface ServiceStep extends RestoreStep {
  id: string;
  live?: Definition;
  /** The definition to deploy. */
  wanted?: Definition;
  loss?: DataLoss;
}

export interface GroupStep extends RestoreStep {
  wanted: GroupDefinition;
}

export const isPodDefinition = (definition: Definition): boolean => "containers" in definition;

const servicesIn = ({ apps, pods }: Definitions): Map<string, Definition> =>
  new Map([...apps, ...pods].map((definition) => [definition.id, definition]));

/** Fills in today's defaults, so that definitions from different releases compare equal. */
function complete(definition: Definition): Unversioned {
  const { version: _version, versionInfo: _info, ...bare } = definition;
  try {
    if (isPodDefinition(definition)) return readPod(bare, rules, new Map());
    return completeApp(definition.id, readNewApp(bare, "/", rules).app, rules);
  } catch {
    // An earlier release accepted it. It can stay as it is, and Marathon rejects it if it has to be deployed.
    return bare as unknown as Unversioned;
  }
}

/** The names of the volumes that an app mounts and that can be block volumes. */
export function volumesMountedBy(definition: Definition): string[] {
  const spec = complete(definition);
  if (isPod(spec)) return [];
  const withoutDriver = namedVolumesIn(spec.container?.docker?.parameters).filter(({ driver }) => !driver);
  return [...blockVolumesOf(spec), ...withoutDriver.map(({ name }) => name)];
}

/** The image registry and Chronos, whose definitions hold credentials of the cluster that ran them. */
function isClusterService({ id, env, cmd }: Definition): boolean {
  if (id === "/docker") return "WRITERS_FILE" in Object(env);
  return id === "/chronos" && String(cmd).includes("exec /chronos/bin/start.sh");
}

function servicePorts(definition: Definition | undefined): number[] {
  if (!definition || isPodDefinition(definition)) return [];
  return appPorts(definition as unknown as AppDefinition).map(({ servicePort }) => servicePort);
}

/** Gives up the saved service ports that another app has taken since, so that Marathon assigns free ones. */
function withFreePorts(saved: Definition, live: Definition | undefined, owners: ReadonlyMap<number, string>) {
  const current = servicePorts(live);
  const notes: string[] = [];
  const ports = servicePorts(saved).map((port, index) => {
    const owner = owners.get(port);
    if (owner === undefined || current[index] === port || saved.requirePorts) return port;
    notes.push(`service port ${port} now belongs to ${owner}, so it gets another`);
    const assigned = current[index] ?? 0;
    return owners.has(assigned) ? 0 : assigned;
  });
  if (notes.length === 0) return { definition: saved, notes };
  return { definition: withServicePorts(saved as unknown as AppDefinition, ports) as unknown as Definition, notes };
}

/** Gives a declared app the service ports that Marathon had assigned to it, because clients have come to use them. */
function withSavedPorts(
  declared: Definition,
  saved: Definition | undefined,
  owners: ReadonlyMap<number, string>,
  declaredPorts: readonly number[],
): Definition {
  if (!saved || isPodDefinition(declared)) return declared;
  const app = complete(declared) as unknown as Definition;
  const [wanted, before] = [servicePorts(app), servicePorts(saved)];
  const isFree = (port: number) => !owners.has(port) && !declaredPorts.includes(port);
  const ports = wanted.map((port, index) => port || (isFree(before[index] ?? 0) ? (before[index] ?? 0) : 0));
  if (wanted.length !== before.length || isDeepStrictEqual(ports, wanted)) return declared;
  // The rest stays as declared: completing it here would use other defaults than Marathon's, such as for its role.
  const { container, portDefinitions, networks } = withServicePorts(app as unknown as AppDefinition, ports);
  const { ports: _legacyPorts, ...rest } = declared;
  return (portDefinitions?.length ? { ...rest, portDefinitions } : { ...rest, container, networks }) as Definition;
}

/** Marathon cannot turn an app into a pod, or change what it has reserved for persistent volumes. */
function needsReplacement(live: Unversioned, wanted: Unversioned): boolean {
  if (isPod(live) || isPod(wanted)) return isPod(live) !== isPod(wanted);
  if (persistentVolumes(live).length === 0) return false;
  return persistentVolumes(wanted).length === 0 || residencyProblems(wanted, live as AppDefinition).length > 0;
}

function lossOf(live: Definition): DataLoss | undefined {
  const paths = persistentPaths(live);
  return paths.length > 0 ? appLoss(live.id, paths) : undefined;
}

/** Plans apps and pods. Definitions that cannot be restored are added to `problems`. */
export function planServices(input: PlanInput, problems: string[]): ServiceStep[] {
  const { selection, resealer } = input;
  const [saved, live] = [servicesIn(input.saved), servicesIn(input.live)];
  const declared = servicesIn(input.declared);
  const isRestored = (id: string) => selectsApp(selection, id) && !declared.has(id);
  const staying = [...live.values()].filter(({ id }) => !isRestored(id) || (!saved.has(id) && !selection.prune));
  const portOwners = new Map(staying.flatMap((app) => servicePorts(app).map((port) => [port, app.id] as const)));
  const declaredPorts = [...declared.values()].flatMap((app) => servicePorts(complete(app) as unknown as Definition));
  const comparable = (definition: Definition) => {
    const spec = resealer.comparable(complete(definition));
    return isPod(spec) ? { ...spec, ...spec.pod, pod: undefined } : spec;
  };

  const plan = (id: string): Omit<ServiceStep, "id" | "name"> | undefined => {
    const [before, backup, inFile] = [live.get(id), saved.get(id), declared.get(id)];
    if (inFile && before) {
      const differs = backup && !isClusterService(backup) && !isDeepStrictEqual(comparable(before), comparable(backup));
      return differs ? { action: "keep", notes: ["differs from the backup, but drover:apps declares it"] } : undefined;
    }
    if (inFile) {
      const wanted = withSavedPorts(inFile, backup, portOwners, declaredPorts);
      return { action: "create", wanted, notes: ["as the environment declares it"] };
    }
    if (!backup) {
      if (before && selection.prune) return { action: "remove", loss: lossOf(before), notes: ["not in the backup"] };
      return { action: "keep", notes: ["not in the backup; --prune removes it"] };
    }
    if (isClusterService(backup)) return undefined;

    const { definition, notes } = withFreePorts(backup, before, portOwners);
    const fields = before ? changedFields(comparable(before), comparable(definition)) : [];
    if (before && fields.length === 0) return { action: "unchanged", notes: [] };
    const wanted = resealer.reseal(definition);
    if (before && !needsReplacement(complete(before), complete(wanted))) {
      return { action: "update", wanted, notes: [fields.join(", "), ...notes] };
    }
    if (persistentPaths(wanted).length > 0 && !input.appsWithData.includes(id)) {
      notes.push("its persistent volumes are not in the backup");
    }
    if (!before) return { action: "create", wanted, notes };
    return { action: "replace", wanted, loss: lossOf(before), notes: ["cannot be changed in place", ...notes] };
  };

  const ids = [...new Set([...saved.keys(), ...live.keys(), ...declared.keys()])]
    .filter((id) => selectsApp(selection, id))
    .sort();
  return ids.flatMap((id) => {
    try {
      const step = plan(id);
      return step ? { ...step, id, name: `app:${id}`, live: live.get(id) } : [];
    } catch (error) {
      problems.push(`app:${id}: ${(error as Error).message}`);
      return [];
    }
  });
}

/** Plans the settings of groups. Marathon creates a group without settings together with its first app. */
export function planGroups({ saved, live, declared, selection }: PlanInput): GroupStep[] {
  const services = [...servicesIn(saved).keys()];
  const settings = (group?: GroupDefinition) => ({
    dependencies: group?.dependencies ?? [],
    enforceRole: group?.enforceRole ?? false,
  });
  const isAboveSelection = (id: string) =>
    !isEverything(selection) && selection.apps.some((named) => ancestorsOf(named).includes(id));
  return saved.groups.flatMap((group): GroupStep[] => {
    const { id } = group;
    const before = live.groups.find((other) => other.id === id);
    if (before && declared.groups.some((other) => other.id === id)) return [];
    if (!selectsApp(selection, id) && (before || !isAboveSelection(id))) return [];
    const fields = changedFields(settings(before), settings(group));
    if (fields.length === 0 && (before || services.some((service) => isWithin(service, id)))) return [];
    const step = { name: `group:${id}`, wanted: { id, ...settings(group) } };
    return [
      before ? { ...step, action: "update", notes: [fields.join(", ")] } : { ...step, action: "create", notes: [] },
    ];
  });
}

/**
 * Divides the apps to deploy into requests. Apps that depend on each other or exchange a volume share one, so that
 * Marathon orders them. All others get their own, because an app that never starts locks its whole deployment.
 */
export function deploymentBatches(steps: readonly ServiceStep[], groups: readonly GroupDefinition[]): Definition[][] {
  const apps = steps.flatMap(({ id, wanted, live }) => {
    if (!wanted || isPodDefinition(wanted)) return [];
    const own = ((wanted.dependencies ?? []) as string[]).map((dependency) => absoluteId(dependency, parentOf(id)));
    const inherited = groups.filter((group) => isWithin(id, group.id)).flatMap(({ dependencies }) => dependencies);
    const volumes = [wanted, ...(live ? [live] : [])].flatMap(volumesMountedBy);
    return { id, wanted, dependencies: [...own, ...inherited], volumes };
  });
  type App = (typeof apps)[number];
  const needs = (app: App, other: App): boolean =>
    app.dependencies.some((id) => isWithin(other.id, id)) || app.volumes.some((name) => other.volumes.includes(name));

  let batches: App[][] = [];
  for (const app of apps) {
    const related = batches.filter((batch) => batch.some((other) => needs(app, other) || needs(other, app)));
    batches = [...batches.filter((batch) => !related.includes(batch)), [...related.flat(), app]];
  }
  return batches.map((batch) => batch.map(({ wanted }) => wanted));
}
