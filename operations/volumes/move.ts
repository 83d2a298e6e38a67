import { tasksOn } from "@drover/lib/drain/tasks";
import type { MarathonAccess, MarathonClient } from "@drover/lib/marathon/client";
import { isTransient, MarathonError } from "@drover/lib/marathon/error";
import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { InstanceVolumes, VolumeMove } from "@drover/lib/marathon/types";
import type { MesosOperator } from "@drover/lib/mesos/operator";
import { poll, retry, untilAborted } from "@drover/lib/poll";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { CannotMove, folderOf, type VolumeHost, withVolumeCopy } from "@drover/lib/volumes/copy";
import { describeReasons } from "../placement/relocation";
import type { Progress } from "../progress";

export interface MoveContext {
  cluster: Pick<MarathonAccess, "marathon" | "link">;
  mesos: MesosOperator;
  source: VolumeHost;
  /** The slaves that may receive the volumes. Called repeatedly, because an update adds and removes slaves. */
  targets(waitedMs: number): readonly VolumeHost[];
  /** How long to wait for a target with room. */
  targetTimeoutSeconds: number;
  /** How long the task may take to stop, and to become healthy again. */
  timeoutSeconds: number;
  progress: Progress;
}

const pollMs = 500;

/** Marathon cancels a move after 60 s without a request. */
const renewMs = 10_000;

/** How long Marathon may be unavailable, as during an election. */
const marathonTimeoutMs = 60_000;

/** An agent that restarts is back within this time. */
const agentTimeoutMs = 15_000;

/** How long an active agent may take to delete a volume. */
const deleteTimeoutMs = 120_000;

/** Enough for every active slave to be offered to Marathon several times. */
export const defaultTargetTimeoutSeconds = 30;

export const noMoveSupport =
  "this Marathon cannot move persistent volumes. Use Drover's Marathon, or update it with `drover up`";

/** Why no slave takes a volume, with the fix. */
export function noRoom(reasons: readonly RejectReason[]): string {
  return `no other slave ${describeReasons(reasons)}. Add a slave, free resources on one, or return one to service with \`drover undrain\``;
}

/** Retries a request during an election. Every request of a move may be repeated. */
export function persistently<T>(request: () => Promise<T>): Promise<T> {
  return retry(request, { timeoutMs: machineTimeout(marathonTimeoutMs), intervalMs: 2 * pollMs, retryIf: isTransient });
}

const listVolumes = async (marathon: MarathonClient) => (await persistently(() => marathon.persistentVolumes())) ?? [];

/**
 * Moves one instance's persistent volumes to another slave. It reserves the target, stops the task, copies and verifies
 * the data, and waits until the task serves there. Only then does Marathon destroy the source. If this process stops
 * before the copy is verified, Marathon restarts the task on the source.
 * @param instance `in-use` or `idle`; or `moved`, to finish an earlier move
 * @throws CannotMove when no slave can take the volumes
 */
export async function moveVolumes(context: MoveContext, instance: InstanceVolumes): Promise<void> {
  const { source, progress } = context;
  const app = instance.appId.slice(1);
  const report = (message: string) => progress(`${source.hostname}: ${app}: ${message}`);
  if (instance.status !== "moved") {
    const target = await copyAndCommit(context, instance, report).catch((error: Error) => {
      error.message = `cannot move the persistent volumes of ${app} from ${source.hostname}: ${error.message}. No data was lost`;
      throw error;
    });
    report(`the data is on ${target.hostname}`);
  }
  await awaitRelease(context, instance, report);
  await awaitDeletion(context, instance, report);
}

/** @returns the slave that has the volumes now */
async function copyAndCommit(context: MoveContext, instance: InstanceVolumes, report: Progress): Promise<VolumeHost> {
  const { cluster, source } = context;
  const probe = () => tasksOn(cluster.link.dial, source);
  await retry(probe, { timeoutMs: machineTimeout(agentTimeoutMs), intervalMs: 2 * pollMs }).catch(
    ({ message }: Error) => {
      throw new CannotMove(`its agent does not respond (${message}). Start the slave and its agent, then retry`);
    },
  );
  const move = await MoveSession.begin(cluster.marathon, instance, context.targets(0));
  try {
    const { target, volumes } = await awaitTarget(context, move);
    const pairs = volumes.map((to, index) => ({
      from: { role: instance.role, persistenceId: instance.persistenceIds[index] ?? "" },
      to,
    }));
    await withVolumeCopy(source, target, pairs, async (copy) => {
      if (instance.status === "in-use") report("stopping the task");
      const taskId = await stopTask(context, move);
      await untilAborted(copy.run(report), move.ended);
      await move.commit(taskId);
    });
    return target;
  } catch (error) {
    await move.cancel();
    throw error;
  } finally {
    move.close();
  }
}

async function awaitTarget({ targets, targetTimeoutSeconds, source }: MoveContext, move: MoveSession) {
  const startedMs = Date.now();
  const known = new Map<string, VolumeHost>();
  let last: VolumeMove | undefined;
  const reserved = await poll(
    async () => {
      const slaves = targets(Date.now() - startedMs).filter(({ address }) => address !== source.address);
      for (const slave of slaves) known.set(slave.address, slave);
      last = await move.renew({ hosts: slaves.map(({ address }) => address) });
      return last.target;
    },
    { timeoutMs: targetTimeoutSeconds * 1000, intervalMs: pollMs },
  );
  if (!reserved) throw new CannotMove(noRoom(last?.declined ?? []));
  const target = known.get(reserved.host) ?? targets(0).find(({ address }) => address === reserved.host);
  if (!target) throw new Error(`the slave at ${reserved.host} has left the cluster`);
  return { target, volumes: reserved.volumes.map(({ persistenceId }) => ({ role: reserved.role, persistenceId })) };
}

/** @returns the id of the stopped task */
async function stopTask({ cluster, source, timeoutSeconds }: MoveContext, move: MoveSession): Promise<string> {
  const hasStopped = async () => {
    const { state, taskId } = await move.renew({ stop: true });
    if (state !== "stopped") return false;
    // Marathon also counts a task as stopped when it becomes unreachable during the kill.
    const tasks = await tasksOn(cluster.link.dial, source).catch(() => undefined);
    return tasks !== undefined && !tasks.some(({ id }) => id === taskId) && taskId;
  };
  const taskId = await poll(hasStopped, { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs });
  if (taskId) return taskId;
  throw new Error(
    `its task has not stopped after ${timeoutSeconds} s. If it needs longer, raise drover:drainTimeoutSeconds`,
  );
}

/** Waits until Marathon gives up the source, which it does once the task serves on the target. */
async function awaitRelease(context: MoveContext, { instanceId, appId }: InstanceVolumes, report: Progress) {
  const { cluster, source, timeoutSeconds } = context;
  const isReleased = async () =>
    !(await listVolumes(cluster.marathon)).some((each) => each.instanceId === instanceId && each.status === "moved");
  if (await isReleased()) return;
  report("waiting for the new task");
  if (await poll(isReleased, { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs })) return;
  const app = appId.slice(1);
  throw new Error(
    `the persistent volumes of ${app} were copied, but its new task is not healthy after ${timeoutSeconds} s. ${source.hostname} keeps the old copy until it is. See \`drover logs ${app}\`, or delete the old copy with \`drover volumes release ${instanceId}\``,
  );
}

/** The move is complete by now, so a slow deletion is only reported. */
async function awaitDeletion({ mesos, source }: MoveContext, instance: InstanceVolumes, report: Progress) {
  const { role, persistenceIds } = instance;
  const isDeleted = async () => {
    // Marathon destroys volumes through offers, which an inactive agent does not make.
    if (!(await mesos.activeAgents()).has(source.address)) return false;
    const folders = persistenceIds.map((persistenceId) => folderOf(source, { role, persistenceId }));
    const command = folders.map((folder) => `sudo test ! -e ${folder}`).join(" && ");
    const shell = await source.connect();
    const retryIf = ({ message }: Error) => message.includes("exited with code 1:");
    await retry(() => shell.exec(command, machineTimeout(deleteTimeoutMs)), {
      timeoutMs: machineTimeout(deleteTimeoutMs),
      intervalMs: pollMs,
      retryIf,
    }).finally(() => shell.close());
    return true;
  };
  report(
    (await isDeleted().catch(() => false))
      ? "moved; the old copy is deleted"
      : "moved; the old copy is deleted when this slave accepts tasks again, or is removed",
  );
}

/** A move in Marathon, whose lease is renewed until it is closed. */
class MoveSession {
  private readonly abort = new AbortController();
  private readonly timer = setInterval(() => void this.keepAlive(), renewMs);
  /** Aborted when Marathon no longer has the move. */
  readonly ended = this.abort.signal;

  private constructor(
    private readonly marathon: MarathonClient,
    private readonly path: string,
  ) {}

  static async begin(marathon: MarathonClient, { instanceId }: InstanceVolumes, targets: readonly VolumeHost[]) {
    const body = { instanceId, hosts: targets.map(({ address }) => address) };
    try {
      const { move } = await persistently(() =>
        marathon.call<{ move: VolumeMove }>("POST", "/v2/volume-moves", { body }),
      );
      return new MoveSession(marathon, `/v2/volume-moves/${encodeURIComponent(move.id)}`);
    } catch (error) {
      if (!(error instanceof MarathonError)) throw error;
      if (error.status === 409) throw new CannotMove(error.body.message.replace(/\.$/, ""));
      const lacksRoute = [404, 405].includes(error.status) && !error.body.message.includes(instanceId);
      throw lacksRoute ? new CannotMove(noMoveSupport) : error;
    }
  }

  async renew(body: { hosts?: string[]; stop?: boolean }): Promise<VolumeMove> {
    return (await persistently(() => this.marathon.call<{ move: VolumeMove }>("PUT", this.path, { body }))).move;
  }

  async commit(taskId: string): Promise<void> {
    await persistently(() => this.marathon.call("POST", `${this.path}/commit`, { body: { taskId } }));
  }

  /** A failure is ignored, because the lease expires anyway. */
  async cancel(): Promise<void> {
    await this.marathon.call("DELETE", this.path).catch(() => {});
  }

  close(): void {
    clearInterval(this.timer);
  }

  private async keepAlive(): Promise<void> {
    await this.marathon.call("PUT", this.path, { body: {} }).catch((error) => {
      if (error instanceof MarathonError && error.status === 404) this.abort.abort(error);
    });
  }
}
