import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { overSsh } from "@drover/lib/volumes/copy";
import { readVolumeInventory } from "@drover/lib/volumes/persistent-inventory";
import { isMovable, obstacleToMoving } from "../../operations/volumes/evacuate";
import {
  defaultTargetTimeoutSeconds,
  type MoveContext,
  moveVolumes,
  noMoveSupport,
} from "../../operations/volumes/move";
import { appId, notFound } from "../apps/find";
import { stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";
import type { RunningCluster } from "./cluster";
import { findSlave, slaveLogin, slaveLogins } from "./slave";
import { coreTargets, sshTarget } from "./ssh-targets";

/** Which volumes move, and where. `from` and `to` are slaves. */
export interface MoveRequest {
  /** An app's name, or an instance id from `drover volumes`. */
  name?: string;
  from?: string;
  to?: string;
}

/**
 * The instances that a request moves, followed by the earlier moves that it finishes.
 * @param request with the slaves' addresses
 * @throws Error when the name matches no volume, or leaves open which slave is meant
 */
export function selectInstances(all: readonly InstanceVolumes[], { name, from, to }: MoveRequest): InstanceVolumes[] {
  const movable = all.filter(isMovable);
  const named = movable.filter((each) => name === undefined || each.instanceId === name || each.appId === appId(name));
  if (name !== undefined && named.length === 0) {
    throw notFound(
      "persistent volume of the app",
      name,
      movable.map((each) => each.appId.slice(1)),
      "`drover volumes`",
    );
  }
  const selected = named.filter(({ host }) => from === undefined || host === from);
  const unfinished = selected.filter(({ status }) => status === "moved");
  const instances = selected.filter(({ status, host }) => status !== "moved" && host !== to);
  if (from !== undefined || to !== undefined) return [...instances, ...unfinished];
  // Repeating an interrupted command must not move the volume a second time.
  if (unfinished.length > 0) return unfinished;
  if (new Set(instances.map(({ host }) => host)).size === 1) return instances;
  throw new Error(
    `${name} has persistent volumes on several slaves. Choose one with --from; \`drover volumes\` lists them`,
  );
}

/** What a move from the slave at an address needs. @param mayReceive filters the other slaves by address */
export async function moveContext(
  cluster: RunningCluster,
  address: string,
  mayReceive: (address: string) => boolean,
): Promise<MoveContext> {
  const { name, outputs } = cluster;
  const logins = (await slaveLogins(cluster)).filter((login) => mayReceive(login.address));
  const targets = logins.map((login) => overSsh(sshTarget(name, outputs, login)));
  return {
    cluster,
    mesos: new MesosOperator(cluster.link.dial, coreTargets(name, outputs)),
    source: overSsh(sshTarget(name, outputs, await slaveLogin(cluster, address))),
    targets: () => targets,
    targetTimeoutSeconds: defaultTargetTimeoutSeconds,
    timeoutSeconds: stackEnvironment(name).drainTimeoutSeconds,
    progress: say,
  };
}

/** Runs `drover volumes move`. */
export async function moveRequested(cluster: RunningCluster, request: MoveRequest): Promise<void> {
  const [from, to] = await Promise.all(
    [request.from, request.to].map((slave) => (slave === undefined ? undefined : findSlave(cluster, slave))),
  );
  const all = await cluster.marathon.persistentVolumes();
  if (!all) throw new Error(noMoveSupport);
  const instances = selectInstances(all, { name: request.name, from: from?.address, to: to?.address });
  for (const instance of instances) {
    await moveVolumes(await moveContext(cluster, instance.host, (address) => !to || address === to.address), instance);
  }
  if (from && request.name === undefined) {
    const mesos = new MesosOperator(cluster.link.dial, coreTargets(cluster.name, cluster.outputs));
    const obstacle = obstacleToMoving(await readVolumeInventory(mesos, cluster.marathon), from);
    if (obstacle) throw new Error(`${from.hostname} still has persistent volumes: ${obstacle}`);
  }
  if (instances.length === 0) say("There is no persistent volume to move.");
}
