import type { Member } from "@drover/lib/http/tunnel";
import type { App } from "@drover/lib/marathon/types";
import { type AgentEntry, MesosOperator } from "@drover/lib/mesos/operator";
import { withMarathon } from "@drover/lib/remote/marathon";
import {
  type PersistentVolume,
  readVolumeInventory,
  type VolumeInventory,
  volumesInPool,
  volumesOnSlave,
} from "@drover/lib/volumes/persistent-inventory";
import { deletesMembers, poolOf } from "../../operations/drain/scale-set-change";
import { howToLeavePool } from "../../operations/drain/volume-guard";
import { residentWorkloads, strandedWorkloads } from "../../operations/placement/relocation";
import { obstacleToMoving } from "../../operations/volumes/evacuate";
import { noRoom } from "../../operations/volumes/move";
import type { DataName } from "../../stacks/delete-data";
import type { Environment } from "../../stacks/environment";
import { nameOf, type Outputs } from "../pulumi/state";
import { say } from "../terminal/progress";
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
  /** Why they cannot move, with the fix. Undefined when the update moves them. */
  obstacle?: string;
}

const isOfType = ({ urn }: PreviewStep, type: RegExp): boolean => type.test(urn.split("::")[2] ?? "");
const deletes = ({ op }: PreviewStep): boolean => /^(delete|replace|delete-replaced|create-replacement)$/.test(op);

function deletesPoolMembers(step: PreviewStep): boolean {
  const { op, oldState, newState, diffReasons = [] } = step;
  if (op !== "update") return deletes(step);
  return diffReasons.includes("virtualMachineProfile") || deletesMembers(oldState?.inputs, newState?.inputs);
}

function slavesDeletedBy(steps: readonly PreviewStep[], machines: Outputs["machines"]): Member[] {
  const deleted = steps
    .filter((step) => isOfType(step, /:(Container|Instance|OwnMachine)$/) && deletes(step))
    .map(nameOf);
  return machines.filter(({ role, hostname }) => role === "slave" && deleted.includes(hostname));
}

/** The volumes on the slaves and in the pools that the steps delete or recreate. @throws Error when they are unknown */
export function volumesLostBy(
  steps: readonly PreviewStep[],
  machines: Outputs["machines"],
  inventory: VolumeInventory,
): SlaveVolumes[] {
  const pools = steps.filter(deletesPoolMembers).flatMap(({ urn }) => poolOf(urn) ?? []);
  const all: SlaveVolumes[] = [
    ...slavesDeletedBy(steps, machines).map((slave) => ({
      name: `slave:${slave.hostname}` as const,
      volumes: volumesOnSlave(inventory, slave),
    })),
    ...[...new Set(pools)].map((pool) => ({ name: `pool:${pool}` as const, volumes: volumesInPool(inventory, pool) })),
  ];
  return all.filter(({ volumes }) => volumes.length > 0);
}

/** An update may be what repairs the cluster, so it does not wait for a leader. */
const leaderTimeoutMs = 0;

/** What decides whether volumes can move. */
export interface VolumeFacts {
  inventory: VolumeInventory;
  agents: AgentEntry[];
  apps: App[];
}

/** The volumes that are known now; undefined for a cluster that does not exist yet, does not answer, or has none. */
async function tryReadFacts(stack: string, values: Outputs): Promise<VolumeFacts | undefined> {
  if (!values.ssh || !values.machines) return undefined;
  const core = coreTargets(stack, values);
  return withMarathon(core, async ({ marathon, link }) => {
    const mesos = new MesosOperator(link.dial, core, leaderTimeoutMs);
    const { marathonError: _, ...inventory } = await readVolumeInventory(mesos, marathon);
    if (inventory.volumes.length === 0) return undefined;
    const [agents, apps] = await Promise.all([mesos.agentEntries(), marathon.apps().catch(() => [])]);
    return { inventory, agents, apps };
  }).catch(({ message }: Error) => {
    say(`${stack}: Mesos does not respond, so persistent volumes are checked during the update instead: ${message}`);
    return undefined;
  });
}

/**
 * Why the volumes of one of the deleted slaves cannot move, with the fix. Undefined when they can, or when only the update
 * can find out.
 * @param deleted the slaves that the update deletes or recreates
 */
export function obstacleInUpdate(
  { inventory, agents, apps }: VolumeFacts,
  slave: Member,
  deleted: readonly Member[],
  { slaves, images }: Pick<Environment, "slaves" | "images">,
): string | undefined {
  const obstacle = obstacleToMoving(inventory, slave, images.marathon === undefined);
  if (obstacle) return obstacle;
  const others = slaves.filter(({ address }) => address !== slave.address);
  if (others.length === 0) return "there is no other slave. Add one to drover:slaves";
  const leaving = new Set(deleted.map(({ address }) => address));
  // The room on a slave that this update creates or recreates is not known yet.
  if (others.some(({ address }) => leaving.has(address) || !inventory.registered.has(address))) return undefined;
  const own = volumesOnSlave(inventory, slave).map(({ app }) => app);
  const stranded = strandedWorkloads(agents, residentWorkloads(apps, inventory.instances ?? []), leaving).find(
    ({ id }) => own.includes(id),
  );
  return stranded && `for ${stranded.id}, ${noRoom(stranded.reasons)}`;
}

/** The persistent volumes on a slave that is to be replaced, or none if the cluster does not respond. */
export async function persistentVolumesOn(
  environment: Environment,
  values: Outputs,
  slave: Member,
): Promise<Omit<SlaveVolumes, "name">> {
  const facts = await tryReadFacts(environment.name, values);
  const volumes = facts ? volumesOnSlave(facts.inventory, slave) : [];
  return {
    volumes,
    obstacle: facts && volumes.length > 0 ? obstacleInUpdate(facts, slave, [slave], environment) : undefined,
  };
}

/**
 * The persistent volumes that an update has to move or delete, so that `drover up` can ask first. Volumes that cannot be
 * determined now are left out: the provider checks again before it deletes a slave, and refuses without an answer.
 * @param preview previews the update; called only when the cluster has persistent volumes
 */
export async function persistentVolumesAtRisk(
  environment: Environment,
  values: Outputs,
  preview: () => Promise<readonly PreviewStep[]>,
): Promise<SlaveVolumes[]> {
  const facts = await tryReadFacts(environment.name, values);
  if (!facts) return [];
  const steps = await preview();
  const deleted = slavesDeletedBy(steps, values.machines);
  return volumesLostBy(steps, values.machines, facts.inventory).map((found) => {
    const slave = deleted.find(({ hostname }) => found.name === `slave:${hostname}`);
    const obstacle = slave
      ? obstacleInUpdate(facts, slave, deleted, environment)
      : `the cloud deletes the slaves itself. To keep the data, ${howToLeavePool}`;
    return { ...found, obstacle };
  });
}
