import { MesosOperator } from "../../operations/drain/mesos-operator";
import { deletesMembers, poolOf } from "../../operations/drain/scale-set-change";
import {
  type PersistentVolume,
  readVolumeInventory,
  type VolumeInventory,
  volumesInPool,
  volumesOnSlave,
} from "../../operations/drain/volume-inventory";
import { withMarathon } from "../../operations/workloads/marathon";
import type { DataName } from "../../stacks/delete-data";
import { nameOf } from "../pulumi/deployment";
import type { Outputs } from "../pulumi/stack";
import { coreTargets } from "./ssh-targets";

/** A step of `pulumi preview --json`. */
export interface PreviewStep {
  op: string;
  urn: string;
  oldState?: { inputs?: object };
  newState?: { inputs?: object };
  /** The inputs that changed. The states show secrets only as "[secret]". */
  diffReasons?: string[];
}

/** The persistent volumes of one slave or pool, and the name that permits their loss. */
export interface SlaveVolumes {
  name: DataName;
  volumes: PersistentVolume[];
}

const isOfType = ({ urn }: PreviewStep, type: RegExp): boolean => type.test(urn.split("::")[2] ?? "");
const deletes = ({ op }: PreviewStep): boolean => /^(delete|replace|delete-replaced|create-replacement)$/.test(op);

function deletesPoolMembers(step: PreviewStep): boolean {
  const { op, oldState, newState, diffReasons = [] } = step;
  if (op !== "update") return deletes(step);
  return diffReasons.includes("virtualMachineProfile") || deletesMembers(oldState?.inputs, newState?.inputs);
}

/** The volumes on the slaves and in the pools that the steps delete or recreate. @throws Error when they are unknown */
export function volumesLostBy(
  steps: readonly PreviewStep[],
  machines: Outputs["machines"],
  inventory: VolumeInventory,
): SlaveVolumes[] {
  const deleted = steps
    .filter((step) => isOfType(step, /:(Container|Instance|OwnMachine)$/) && deletes(step))
    .map(nameOf);
  const pools = steps.filter(deletesPoolMembers).flatMap(({ urn }) => poolOf(urn) ?? []);
  const all: SlaveVolumes[] = [
    ...machines
      .filter(({ role, hostname }) => role === "slave" && deleted.includes(hostname))
      .map((slave) => ({ name: `slave:${slave.hostname}` as const, volumes: volumesOnSlave(inventory, slave) })),
    ...[...new Set(pools)].map((pool) => ({ name: `pool:${pool}` as const, volumes: volumesInPool(inventory, pool) })),
  ];
  return all.filter(({ volumes }) => volumes.length > 0);
}

/** An update may be what repairs the cluster, so it does not wait for a leader. */
const leaderTimeoutMs = 0;

/** The volumes that are known now; undefined for a cluster that does not exist yet or does not answer. */
async function tryReadInventory(stack: string, values: Outputs): Promise<VolumeInventory | undefined> {
  if (!values.ssh || !values.machines) return undefined;
  const core = coreTargets(stack, values);
  return withMarathon(core, async ({ marathon, link }) => {
    const { volumes, registered } = await readVolumeInventory(
      new MesosOperator(link.dial, core, leaderTimeoutMs),
      marathon,
    );
    return { volumes, registered };
  }).catch(() => undefined);
}

/** The persistent volumes on a slave, or none if the cluster does not respond. */
export async function persistentVolumesOn(
  stack: string,
  values: Outputs,
  slave: { address: string },
): Promise<PersistentVolume[]> {
  const inventory = await tryReadInventory(stack, values);
  return inventory ? volumesOnSlave(inventory, slave) : [];
}

/**
 * The persistent volumes that an update would lose, so that `drover up` can ask first. Volumes that cannot be determined
 * now are left out: the provider checks again before it deletes a slave, and refuses without an answer.
 * @param steps previews the update; called only when the cluster has persistent volumes
 */
export async function persistentVolumesAtRisk(
  stack: string,
  values: Outputs,
  steps: () => Promise<readonly PreviewStep[]>,
): Promise<SlaveVolumes[]> {
  const inventory = await tryReadInventory(stack, values);
  if (!inventory || inventory.volumes.length === 0) return [];
  return volumesLostBy(await steps(), values.machines, inventory);
}
