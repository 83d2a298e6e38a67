import { rmSync } from "node:fs";
import { isMachineType } from "../../stacks/clouds";
import { mainResources } from "../../stacks/cluster-resources";
import { stateDir } from "../host/paths";
import { say } from "../terminal/progress";
import { withBackendLock } from "./backend-lock";
import { exportState, importState } from "./deployment";
import { type DockerObject, type Engine, enginesIn, type Kind, kinds, listObjects, removeObjects } from "./engines";
import { partialStateFiles } from "./file-backend";
import { findOrphans, stopOrphans } from "./orphans";
import { nameOf, type PendingOperation, resourcesIn, type State, type StateResource, withoutResources } from "./state";

/** How a Docker engine differs from a stack's state. */
export interface Differences {
  /** The names of the stack's volumes. */
  volumes: string[];
  /** Created by this project but not in the state, for example because an update was killed. */
  unrecorded: DockerObject[];
  /** Created by another project for a stack of the same name. */
  foreign: DockerObject[];
  /** The URNs of recorded resources that no longer exist. */
  missing: string[];
}

export const noDifferences: Differences = { volumes: [], unrecorded: [], foreign: [], missing: [] };

/**
 * Compares an engine's objects with the state.
 * @param project this project's state directory; undefined on a machine, where everything belongs to the stack
 */
export function differences(
  stack: string,
  objects: readonly DockerObject[],
  known: ReadonlyMap<string, string>,
  project?: string,
): Differences {
  const isKnown = ({ id }: DockerObject) => known.has(id);
  const isOurs = (object: DockerObject) => isKnown(object) || project === undefined || object.project === project;
  const found = objects.filter((object) => isKnown(object) || object.stack === stack);
  const existing = new Set(objects.map(({ id }) => id));
  return {
    volumes: found.filter((object) => object.kind === "volume" && isOurs(object)).map(({ name }) => name),
    unrecorded: found.filter((object) => isOurs(object) && !isKnown(object)),
    foreign: found.filter((object) => !isOurs(object)),
    missing: [...known].flatMap(([id, urn]) => (existing.has(id) ? [] : urn)),
  };
}

async function compare(stack: string, engine: Engine): Promise<Differences> {
  const wanted: readonly Kind[] = engine.machine === undefined ? kinds : ["container"];
  const objects = (await Promise.all(wanted.map((kind) => listObjects(engine, kind)))).flat();
  return differences(stack, objects, engine.known, engine.machine === undefined ? stateDir : undefined);
}

/** Compares the host's Docker engine with the state. */
export function compareWithHost(stack: string, state: State): Promise<Differences> {
  return compare(stack, enginesIn(state)[0]);
}

/** "ops100 and 2 more" */
export function summarize(names: readonly string[], max = 6): string {
  const rest = names.length - max;
  return rest > 0 ? `${names.slice(0, max).join(", ")} and ${rest} more` : names.join(", ");
}

/** Removes objects that are not in the state. The default engine is the host's. */
export async function removeUnrecorded(
  stack: string,
  objects: readonly DockerObject[],
  engine = enginesIn({})[0],
): Promise<void> {
  if (objects.length === 0) return;
  const where = engine.machine ? ` on ${engine.machine}` : "";
  const names = objects.map(({ kind, name }) => `${kind} ${name}`);
  say(`${stack}: removing leftovers of an interrupted update${where}: ${summarize(names)}`);
  await removeObjects(engine, objects);
}

/** What an interrupted update left behind, and what has disappeared since the last update. */
interface Repair {
  /** Objects that the state does not know. */
  leftovers: { engine: Engine; objects: DockerObject[] }[];
  /** URNs of resources that no longer exist. */
  gone: Set<string>;
}

/** Finds what to repair. It changes nothing, since it first runs without the lock. */
type Inspect = (state: State) => Promise<Repair>;

/** Inspects under the backend's lock. The state that was read without it only decides whether to take it. */
async function repair(
  stack: string,
  unlocked: State,
  inspect: Inspect,
): Promise<{ state: State; gone: ReadonlySet<string> }> {
  const [suspected, orphans] = await Promise.all([inspect(unlocked), findOrphans()]);
  const files = partialStateFiles(stack);
  const work = [suspected.leftovers.flatMap(({ objects }) => objects), [...suspected.gone], orphans, files];
  if ([...work, pendingIn(unlocked)].every(({ length }) => length === 0)) return { state: unlocked, gone: new Set() };

  const { state, gone } = await withBackendLock(stack, async () => {
    await stopOrphans();
    for (const file of files) rmSync(file, { force: true });
    const state = await exportState(stack);
    const { leftovers, gone } = await inspect(state);
    for (const { engine, objects } of leftovers) await removeUnrecorded(stack, objects, engine);
    return { state, gone };
  });
  const repaired = withoutResources(withUnfinishedConfigs(state), gone);
  for (const operation of pendingIn(state)) say(`${stack}: ${describeInterrupted(operation)}`);
  // The import takes the lock itself, and fails if another update has taken it meanwhile.
  if (gone.size > 0 || pendingIn(state).length > 0) await importState(stack, repaired);
  return { state: repaired, gone };
}

const pendingIn = (state: State): PendingOperation[] => state.deployment?.pending_operations ?? [];

/**
 * Marks the configurations that an interrupted update was applying as failed. Their machines match neither the old nor
 * the new one, and Pulumi updates such a resource even if the change has been reverted.
 */
export function withUnfinishedConfigs(state: State): State {
  const interrupted = pendingIn(state)
    .filter(({ type, resource }) => type === "updating" && /^drover:index:(Machine|Pool)Config$/.test(resource.type))
    .map(({ resource }) => resource.urn);
  const resources = resourcesIn(state).map((resource) =>
    interrupted.includes(resource.urn) ? { ...resource, initErrors: ["its update was interrupted"] } : resource,
  );
  return { ...state, deployment: { ...state.deployment, resources } };
}

/**
 * Makes the state and the Docker engines agree before an update. Containers and networks that the state does not know are
 * removed. Resources that no longer exist leave the state, so that the update recreates them. Volumes are never removed.
 * @returns the repaired state
 */
export async function repairBeforeUpdate(stack: string, exported: State): Promise<State> {
  const unreachable = new Set<string>();
  const { state, gone } = await repair(stack, exported, async (state) => {
    const [host, ...machines] = enginesIn(state);
    const { unrecorded, missing } = await compare(stack, host);
    const leftovers = [{ engine: host, objects: unrecorded.filter(({ kind }) => kind !== "volume") }];
    // On a cloud the host has no objects, and containers disappear with their machine.
    const gone = new Set(host.known.size === 0 ? withoutMachine(state) : missing);
    // A missing machine's disk brings its containers back when the machine is recreated.
    const skipped = new Set([...missing.map((urn) => nameOf({ urn })), ...unreachable]);
    const inspectMachine = async (engine: Engine) => {
      const { machine = "" } = engine;
      if (skipped.has(machine)) return;
      try {
        const found = await compare(stack, engine);
        leftovers.push({ engine, objects: found.unrecorded });
        for (const urn of found.missing) gone.add(urn);
      } catch {
        unreachable.add(machine);
        say(`${stack}: ${machine} is unreachable, so its containers were not checked`);
      }
    };
    await Promise.all(machines.map(inspectMachine));
    return { leftovers, gone };
  });
  if (gone.size > 0)
    say(`${stack}: recreating missing resources: ${summarize([...gone].map((urn) => nameOf({ urn })))}`);
  return state;
}

/** Removes unknown containers, which would keep volumes and the network in use, and forgets what no longer exists. */
export async function repairBeforeDestroy(stack: string, exported: State, usesHost = true): Promise<void> {
  await repair(stack, exported, async (state) => {
    const [host] = enginesIn(state);
    const { unrecorded, missing } = usesHost ? await compare(stack, host) : noDifferences;
    return {
      leftovers: [{ engine: host, objects: unrecorded.filter(({ kind }) => kind === "container") }],
      gone: new Set([...missing, ...withoutMachine(withoutResources(state, new Set(missing)))]),
    };
  });
}

/** Describes an interrupted operation. A cloud finishes creating a resource regardless, and Drover cannot find it. */
export function describeInterrupted({ type, resource }: PendingOperation): string {
  const message = `an update was interrupted while ${type} ${nameOf(resource)}`;
  if (type !== "creating" || /^(docker|drover|pulumi):/.test(resource.type)) return message;
  const given = resource.inputs?.name ?? resource.inputs?.description;
  const what = `${resource.type.split(":").pop()} "${typeof given === "string" ? given : nameOf(resource)}"`;
  return `${message}. It may exist in the cloud although it is not in the state. Delete the ${what} from the interrupted update, or it will be billed and may cause a conflict`;
}

/** False for a stack that is empty, or has only imported volumes. */
export function isProvisioned(state: State): boolean {
  return resourcesIn(state).some(({ type }) => !/^pulumi:|:(Volume|Disk)$/.test(type));
}

export function machineIn(state: State, hostname: string): StateResource | undefined {
  return mainResources(resourcesIn(state)).find(
    (resource) => isMachineType(resource.type) && nameOf(resource) === hostname,
  );
}

/** The URNs of containers whose machine is no longer in the state, so that no engine can delete them. */
export function withoutMachine(state: State): string[] {
  const [, ...machines] = enginesIn(state);
  const names = new Set(
    resourcesIn(state)
      .filter(({ type }) => isMachineType(type))
      .map(nameOf),
  );
  return machines.filter(({ machine = "" }) => !names.has(machine)).flatMap(({ known }) => [...known.values()]);
}
