import { nameOf, type StateResource } from "../pulumi/deployment";
import type { DockerObject } from "../pulumi/engines";
import { summarize } from "../pulumi/recovery";

/** Resources that are only in the state: providers, waits, the stack itself. */
const onlyInState = /^(pulumi:|drover:)/;

/** "docker:index/container:Container" -> "Container" */
const kindOf = ({ type }: StateResource) => type.split(":").pop() ?? type;

/**
 * What `down` takes away, a line for each kind of thing.
 * @param left what is on this computer beside what the state has
 */
export function removalList(resources: readonly StateResource[], left: readonly DockerObject[]): string[] {
  const names = new Map<string, string[]>();
  const add = (kind: string, name: string) => names.set(kind, [...(names.get(kind) ?? []), name]);
  for (const resource of resources) {
    const { id, type, inputs, deletedWith, retainOnDelete } = resource;
    // A container that need not run has done its work.
    const isNothing = onlyInState.test(type) || inputs?.mustRun === false;
    if (id && !isNothing && !deletedWith && !retainOnDelete) add(kindOf(resource), nameOf(resource));
  }
  for (const { kind, name } of left) add(`${kind} left by a killed update`, name);
  return [...names].map(([kind, found]) => `${kind}: ${summarize(found.sort(), 12)}`);
}
