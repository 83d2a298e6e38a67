import { nameOf, resourcesIn, type State, type StateResource } from "./deployment";
import { machineIn } from "./recovery";
import { operationFiles, readIfExists, replaceFile } from "./shared-records";

// A machine is stopped, and a core machine emptied, before it goes. Where `replace` is killed then, nothing in the state
// tells of it: a file does.

interface Order {
  hostname: string;
  /** The cloud's id of the very instance that is to go. */
  instance: string;
}

const fileOf = (stack: string) => operationFiles(stack).replace;

/** Has every `up` make a machine again until that is done. */
export function requestReplacement(stack: string, { hostname, instance }: Order): void {
  replaceFile(fileOf(stack), JSON.stringify({ hostname, instance }));
}

/** The machine that was ordered to go and is still in the state. */
export function machineToReplace(stack: string, state: State): StateResource | undefined {
  const text = readIfExists(fileOf(stack));
  if (!text) return undefined;
  const { hostname, instance } = JSON.parse(text) as Order;
  const machine = machineIn(state, hostname);
  return [machine?.id, ...Object.values(machine?.outputs ?? {})].includes(instance) ? machine : undefined;
}

/** The arguments that make Pulumi replace a machine. */
export const replaceArgs = (machine?: { urn: string }): string[] => (machine ? ["--replace", machine.urn] : []);

/** A machine and what is removed before it, as far as no removal of them has begun. */
function untouched(state: State, hostname: string): string[] {
  const names = [`quorum-${hostname}`, `guard-${hostname}`, `${hostname}-drain`];
  const machine = machineIn(state, hostname);
  const cutOff = (state.deployment?.pending_operations ?? []).map(({ resource }) => resource.urn);
  return resourcesIn(state)
    .filter((resource) => resource === machine || names.includes(nameOf(resource)))
    .filter(({ urn, pendingReplacement }) => !pendingReplacement && !cutOff.includes(urn))
    .map(({ urn, id }) => `${urn} ${id}`);
}

/** True when an update between two states has begun to take a machine away. */
export function hasRemovalStarted(before: State, after: State, hostname: string): boolean {
  const left = untouched(after, hostname);
  return untouched(before, hostname).some((resource) => !left.includes(resource));
}

/** When an update has come to its end, the order is withdrawn, or the cluster has gone. */
export function forgetReplacement(stack: string): void {
  replaceFile(fileOf(stack), undefined);
}
