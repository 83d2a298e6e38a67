import { rmSync } from "node:fs";
import { isMachineType } from "../../stacks/clouds";
import { mainResources } from "../../stacks/cluster-resources";
import { stateDir } from "../host/paths";
import { say } from "../terminal/progress";
import { withBackendLock } from "./backend-lock";
import {
  exportState,
  importState,
  nameOf,
  type PendingOperation,
  resourcesIn,
  type State,
  type StateResource,
  withoutResources,
} from "./deployment";
import { type DockerObject, type Engine, enginesIn, type Kind, kinds, listObjects, removeObjects } from "./engines";
import { partialStateFiles } from "./file-backend";
import { findOrphans, stopOrphans } from "./orphans";

/** Where a stack's state and an engine do not agree. */
export interface Differences {
  /** Names of the volumes that are the stack's. */
  volumes: string[];
  /** Made for the stack by this clone, and not in its state: an update was killed before it could write it down. */
  left: DockerObject[];
  /** Made for a stack of the same name by somebody else. */
  others: DockerObject[];
  /** URNs of what the state has, and the engine has not. */
  lost: string[];
}

/**
 * Compares what is on an engine with what the state has there.
 * @param clone state folder of this clone; none on a machine, all of which is the stack's
 */
export function differences(
  stack: string,
  things: readonly DockerObject[],
  known: ReadonlyMap<string, string>,
  clone?: string,
): Differences {
  const isKnown = ({ id }: DockerObject) => known.has(id);
  const isOurs = (thing: DockerObject) => isKnown(thing) || clone === undefined || thing.clone === clone;
  const found = things.filter((thing) => isKnown(thing) || thing.stack === stack);
  const there = new Set(things.map(({ id }) => id));
  return {
    volumes: found.filter((thing) => thing.kind === "volume" && isOurs(thing)).map(({ name }) => name),
    left: found.filter((thing) => isOurs(thing) && !isKnown(thing)),
    others: found.filter((thing) => !isOurs(thing)),
    lost: [...known].flatMap(([id, urn]) => (there.has(id) ? [] : urn)),
  };
}

async function look(stack: string, engine: Engine): Promise<Differences> {
  const wanted: readonly Kind[] = engine.machine === undefined ? kinds : ["container"];
  const things = (await Promise.all(wanted.map((kind) => listObjects(engine, kind)))).flat();
  return differences(stack, things, engine.known, engine.machine === undefined ? stateDir : undefined);
}

/** What of a stack is on this computer and not in its state, and the other way round. */
export function compareWithHost(stack: string, state: State): Promise<Differences> {
  return look(stack, enginesIn(state)[0]);
}

/** "ops100 and 2 more" */
export function summarize(names: readonly string[], most = 6): string {
  const rest = names.length - most;
  return rest > 0 ? `${names.slice(0, most).join(", ")} and ${rest} more` : names.join(", ");
}

/** Removes what the state does not know; the default engine is this computer's. */
export async function removeUnrecorded(
  stack: string,
  things: readonly DockerObject[],
  engine = enginesIn({})[0],
): Promise<void> {
  if (things.length === 0) return;
  const where = engine.machine ? ` on ${engine.machine}` : "";
  const names = things.map(({ kind, name }) => `${kind} ${name}`);
  say(`${stack}: removing what a killed update has left${where}: ${summarize(names)}`);
  await removeObjects(engine, things);
}

/** What a killed update has left, and what has disappeared since the last one. */
interface Repair {
  /** Objects that the state does not know. */
  leftovers: { engine: Engine; things: DockerObject[] }[];
  /** URNs of resources that no longer exist. */
  gone: Set<string>;
}

/** Finds what to repair. It changes nothing, since it first runs without the lock. */
type Inspect = (state: State) => Promise<Repair>;

/** Inspects under the backend's lock. The state that was read without it only tells whether to take it. */
async function repair(
  stack: string,
  unlocked: State,
  inspect: Inspect,
): Promise<{ state: State; gone: ReadonlySet<string> }> {
  const [suspected, orphans] = await Promise.all([inspect(unlocked), findOrphans()]);
  const files = partialStateFiles(stack);
  const work = [suspected.leftovers.flatMap(({ things }) => things), [...suspected.gone], orphans, files];
  if ([...work, pendingIn(unlocked)].every(({ length }) => length === 0)) return { state: unlocked, gone: new Set() };

  const { state, gone } = await withBackendLock(stack, async () => {
    await stopOrphans();
    for (const file of files) rmSync(file, { force: true });
    const state = await exportState(stack);
    const { leftovers, gone } = await inspect(state);
    for (const { engine, things } of leftovers) await removeUnrecorded(stack, things, engine);
    return { state, gone };
  });
  const repaired = withoutResources(state, gone);
  for (const operation of pendingIn(state)) say(`${stack}: ${describeInterrupted(operation)}`);
  // The import takes the lock itself, and fails if another update has taken it meanwhile.
  if (gone.size > 0 || pendingIn(state).length > 0) await importState(stack, repaired);
  return { state: repaired, gone };
}

const pendingIn = (state: State): PendingOperation[] => state.deployment?.pending_operations ?? [];

/**
 * Makes the state and the Docker engines agree before an update. Containers and networks that the state does not know are
 * removed. Resources that no longer exist leave the state, so that the update recreates them. Volumes are never removed.
 * @returns the repaired state
 */
export async function repairBeforeUpdate(stack: string, exported: State): Promise<State> {
  const unreachable = new Set<string>();
  const { state, gone } = await repair(stack, exported, async (state) => {
    const [here, ...machines] = enginesIn(state);
    const { left, lost } = await look(stack, here);
    const leftovers = [{ engine: here, things: left.filter(({ kind }) => kind !== "volume") }];
    // On a cloud, where nothing is here, containers went with their machine.
    const gone = new Set(here.known.size === 0 ? withoutMachine(state) : lost);
    // A missing machine's disk brings its containers back when the machine is recreated.
    const skipped = new Set([...lost.map((urn) => nameOf({ urn })), ...unreachable]);
    const inspectMachine = async (engine: Engine) => {
      const { machine = "" } = engine;
      if (skipped.has(machine)) return;
      try {
        const found = await look(stack, engine);
        leftovers.push({ engine, things: found.left });
        for (const urn of found.lost) gone.add(urn);
      } catch {
        unreachable.add(machine);
        say(`${stack}: ${machine} does not answer, so nothing was looked for there`);
      }
    };
    await Promise.all(machines.map(inspectMachine));
    return { leftovers, gone };
  });
  if (gone.size > 0) say(`${stack}: gone, and made again now: ${summarize([...gone].map((urn) => nameOf({ urn })))}`);
  return state;
}

/** Removes unknown containers, which would keep volumes and the network in use, and forgets what no longer exists. */
export async function repairBeforeDestroy(stack: string, exported: State): Promise<void> {
  await repair(stack, exported, async (state) => {
    const [here] = enginesIn(state);
    const { left, lost } = await look(stack, here);
    return {
      leftovers: [{ engine: here, things: left.filter(({ kind }) => kind === "container") }],
      gone: new Set([...lost, ...withoutMachine(withoutResources(state, new Set(lost)))]),
    };
  });
}

/** What to say of a half-done operation. A cloud goes on making what was ordered, and nothing here looks for it there. */
export function describeInterrupted({ type, resource }: PendingOperation): string {
  const told = `was cut off while ${type} ${nameOf(resource)}`;
  if (type !== "creating" || /^(docker|drover|pulumi):/.test(resource.type)) return told;
  const given = resource.inputs?.name ?? resource.inputs?.description;
  const what = `${resource.type.split(":").pop()} "${typeof given === "string" ? given : nameOf(resource)}"`;
  return `${told}. The cloud may have made it, unknown to the stack: look there for the ${what} made before now and delete it, or it stays on the bill and may be in the way`;
}

/** False for a stack that was only made, configured, or given its former volumes. */
export function isProvisioned(state: State): boolean {
  return resourcesIn(state).some(({ type }) => !/^pulumi:|:(Volume|Disk)$/.test(type));
}

/** A machine; undefined when the state has none of that name. */
export function machineIn(state: State, hostname: string): StateResource | undefined {
  return mainResources(resourcesIn(state)).find(
    (resource) => isMachineType(resource.type) && nameOf(resource) === hostname,
  );
}

/** URNs of containers on machines that the state no longer has: nobody can be asked to remove them. */
export function withoutMachine(state: State): string[] {
  const [, ...machines] = enginesIn(state);
  const names = new Set(
    resourcesIn(state)
      .filter(({ type }) => isMachineType(type))
      .map(nameOf),
  );
  return machines.filter(({ machine = "" }) => !names.has(machine)).flatMap(({ known }) => [...known.values()]);
}
