import { readIfExists, replaceFile } from "../host/files";
import { machineIn } from "./recovery";
import { operationFiles } from "./shared-records";
import { nameOf, resourcesIn, type State, type StateResource } from "./state";

// A machine is stopped, and a core machine erased, before it is deleted. If `replace` is killed in between, the state
// does not show it, so the request is recorded separately.

interface Request {
  hostname: string;
  /** The cloud's id of the instance to delete. */
  instance: string;
}

const fileOf = (stack: string) => operationFiles(stack).replace;

/** Makes every `up` replace the machine until one succeeds. */
export function requestReplacement(stack: string, { hostname, instance }: Request): void {
  replaceFile(fileOf(stack), JSON.stringify({ hostname, instance }));
}

/** The machine whose replacement was requested, if that instance is still in the state. */
export function machineToReplace(stack: string, state: State): StateResource | undefined {
  const text = readIfExists(fileOf(stack));
  if (!text) return undefined;
  const { hostname, instance } = JSON.parse(text) as Request;
  const machine = machineIn(state, hostname);
  return [machine?.id, ...Object.values(machine?.outputs ?? {})].includes(instance) ? machine : undefined;
}

/** The arguments that make Pulumi replace a machine. */
export const replaceArgs = (machine?: { urn: string }): string[] => (machine ? ["--replace", machine.urn] : []);

/** A machine and the guards that are deleted before it, except those whose deletion has started. */
function untouched(state: State, hostname: string): string[] {
  const names = [`quorum-${hostname}`, `guard-${hostname}`, `${hostname}-drain`];
  const machine = machineIn(state, hostname);
  const interrupted = (state.deployment?.pending_operations ?? []).map(({ resource }) => resource.urn);
  return resourcesIn(state)
    .filter((resource) => resource === machine || names.includes(nameOf(resource)))
    .filter(({ urn, pendingReplacement }) => !pendingReplacement && !interrupted.includes(urn))
    .map(({ urn, id }) => `${urn} ${id}`);
}

/** True when an update between two states has started to delete a machine. */
export function hasRemovalStarted(before: State, after: State, hostname: string): boolean {
  const remaining = untouched(after, hostname);
  return untouched(before, hostname).some((resource) => !remaining.includes(resource));
}

/** Call it after a successful update, or to withdraw the request. */
export function forgetReplacement(stack: string): void {
  replaceFile(fileOf(stack), undefined);
}
