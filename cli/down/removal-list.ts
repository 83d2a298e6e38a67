import type { DockerObject } from "../pulumi/engines";
import { summarize } from "../pulumi/recovery";
import { nameOf, type StateResource } from "../pulumi/state";

/** Resources that exist only in the state, such as providers and health gates. */
const onlyInState = /^(pulumi:|drover:)/;

/** "docker:index/container:Container" -> "Container" */
const kindOf = ({ type }: StateResource) => type.split(":").pop() ?? type;

/**
 * What `down` deletes, one line for each type.
 * @param unrecorded objects on the host that are not in the state
 */
export function removalList(resources: readonly StateResource[], unrecorded: readonly DockerObject[]): string[] {
  const names = new Map<string, string[]>();
  const add = (kind: string, name: string) => names.set(kind, [...(names.get(kind) ?? []), name]);
  for (const resource of resources) {
    const { id, type, inputs, deletedWith, retainOnDelete } = resource;
    // A one-off container has already exited.
    const isNothing = onlyInState.test(type) || inputs?.mustRun === false;
    if (id && !isNothing && !deletedWith && !retainOnDelete) add(kindOf(resource), nameOf(resource));
  }
  for (const { kind, name } of unrecorded) add(`${kind} not in the state`, name);
  return [...names].map(([kind, found]) => `${kind}: ${summarize(found.sort(), 12)}`);
}
