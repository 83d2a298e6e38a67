import { isBackendShared } from "../pulumi/backend";
import { exportState, importState } from "../pulumi/deployment";
import { resourcesIn, type StateResource, withoutResources } from "../pulumi/state";

/** Resources of the provider `drover` that only order an update, so that a full destroy does nothing for them. */
const orderingTypes: readonly string[] = [
  ...["Certificate", "ClusterReady", "CoreHandOver", "CoreSettled", "Gate", "MachineConfig", "MachinesTidy"],
  ...["RotationDone", "ZooKeeperRights"],
].map((name) => `drover:index:${name}`);

/**
 * Pulumi rewrites the whole state twice for each resource that it deletes, although most of a cluster's resources
 * disappear with their machines. This removes those from the state in one write. If the destroy is then interrupted,
 * the next `up` creates them again, as it does after an interrupted `pulumi destroy`.
 */
export async function forgetRecords(stack: string): Promise<void> {
  // Another host could finish an update between the export and the import.
  if (isBackendShared()) return;
  const state = await exportState(stack);
  const urns = needingNoDeletion(resourcesIn(state));
  if (urns.size > 0) await importState(stack, withoutResources(state, urns));
}

/**
 * The resources that a full destroy only removes from the state, unless another needs them as its parent. Providers
 * stay, because the next `up` finds a machine's unrecorded containers through them.
 */
export function needingNoDeletion(resources: readonly StateResource[]): Set<string> {
  const recorded = new Set(resources.map(({ urn }) => urn));
  const isRecord = ({ type, deletedWith = "" }: StateResource) =>
    recorded.has(deletedWith) || orderingTypes.includes(type) || type === "drover:core:CoreService";
  const needed = new Set<string | undefined>();
  // The state lists each resource after those that it refers to.
  for (const resource of resources.toReversed()) {
    const { urn, parent, deletedWith } = resource;
    if (isRecord(resource) && !needed.has(urn)) continue;
    for (const each of [urn, parent, deletedWith]) needed.add(each);
  }
  return new Set([...recorded].filter((urn) => !needed.has(urn)));
}
