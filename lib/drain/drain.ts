import type { Member } from "../http/tunnel";
import type { MarathonAccess, MarathonClient } from "../marathon/client";
import type { Task } from "../marathon/types";
import { MesosOperator, MesosRejection } from "../mesos/operator";
import { poll } from "../poll";
import { AgentWatch } from "./agent-watch";
import { failingElsewhere, moveApps, withReasons } from "./tasks";

export interface DrainArgs {
  cluster: MarathonAccess;
  core: readonly Member[];
  slave: Member;
  /** How long tasks may take to become healthy elsewhere, or to finish. */
  timeoutSeconds: number;
  /** Set when this update may have broken the other slaves. The drain then fails instead of killing apps that fail there. */
  isUpgrade?: boolean;
}

export interface Drained {
  agentId: string;
  /** False when the agent was unresponsive for long enough to count as dead. */
  isAlive: boolean;
}

type Progress = (text: string) => void;

const pollMs = 1_000;

/** The time between SIGTERM and SIGKILL. */
const graceSeconds = 30;

class Drain {
  private readonly mesos: MesosOperator;
  private readonly agent: AgentWatch;
  private lastMessage = "";

  constructor(
    private readonly args: DrainArgs,
    private readonly progress: Progress,
  ) {
    this.mesos = new MesosOperator(args.cluster.link.dial, args.core);
    this.agent = new AgentWatch(args.cluster.link.dial, this.mesos, args.slave);
  }

  async run(): Promise<Drained | undefined> {
    const { slave } = this.args;
    const agent = await this.mesos.agentOf(slave);
    if (!agent) {
      this.report("no agent is registered in Mesos; nothing to drain");
      return undefined;
    }
    const agentId = agent.id;
    await this.mesos.deactivate(agentId);
    this.report("deactivated; it gets no new tasks");
    const isAlive = (await this.waitUntilMoved(agentId)) && (await this.waitUntilDrained(agentId));
    this.report(isAlive ? "drained" : "the agent is not responding; skipping the drain");
    return { agentId, isAlive };
  }

  /** Waits until the tasks have moved or finished, or until the timeout. @returns false when the agent is dead */
  private async waitUntilMoved(agentId: string): Promise<boolean> {
    const { timeoutSeconds, isUpgrade } = this.args;
    const startedMs = Date.now();
    let remaining: string[] | undefined;
    const result = await poll(
      async () => {
        if (await this.agent.isDead()) return "dead";
        remaining = await this.remainingTasks(agentId);
        if (remaining?.length) await this.assertStillDeactivated(agentId);
        if (remaining?.length) this.report(`waiting for ${remaining.join(", ")}`);
        return remaining?.length === 0 && "moved";
      },
      { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs },
    );
    if (result) return result === "moved";
    if (isUpgrade) await this.abortIfAppsFail(agentId, startedMs);
    this.report(`killing the remaining tasks after ${timeoutSeconds} s${remaining ? `: ${remaining.join(", ")}` : ""}`);
    return true;
  }

  /** An undrain from another terminal or from the console cancels the drain, which would otherwise kill the tasks. */
  private async assertStillDeactivated(agentId: string): Promise<void> {
    const { slave } = this.args;
    const agent = await this.mesos.agentOf(slave);
    if (agent?.id === agentId && !agent.isDeactivated)
      throw new Error(
        `cannot drain ${slave.hostname}: it was undrained in the meantime. Its remaining tasks keep running`,
      );
  }

  /** @throws Error, after reactivating the agent, when its apps fail on the other slaves */
  private async abortIfAppsFail(agentId: string, sinceMs: number): Promise<void> {
    const { cluster, slave, timeoutSeconds } = this.args;
    const apps = (await moveApps(cluster.marathon, agentId)) ?? [];
    const failing = await failingElsewhere(cluster.marathon, apps, slave, sinceMs);
    if (failing.length === 0) return;
    await this.mesos.reactivate(agentId);
    throw new Error(
      `cannot replace ${slave.hostname}: after ${timeoutSeconds} s, its apps still fail on other slaves: ${failing.join("; ")}. It was not changed and keeps its tasks. If this update broke those slaves, revert it and run the update again. If the apps need more time, raise drover:drainTimeoutSeconds. To kill the tasks anyway, run \`drover drain ${slave.hostname}\``,
    );
  }

  /** The names of the apps and tasks to wait for; undefined while the agent or Marathon does not respond. */
  private async remainingTasks(agentId: string): Promise<string[] | undefined> {
    const { cluster } = this.args;
    const tasks = await this.agent.tasks();
    if (!tasks) return undefined;
    if (tasks.length === 0) return [];
    const [apps, marathonId] = await Promise.all([moveApps(cluster.marathon, agentId), this.marathonId()]);
    if (!apps) return undefined;
    const others = tasks.filter(({ frameworkId }) => frameworkId !== marathonId).map(({ name }) => name);
    // Do not wait for apps when no other slave is active.
    const movable = apps.length > 0 && (await this.mesos.countActive()) > 0 ? apps : [];
    return [...(await withReasons(cluster.marathon, movable)), ...new Set(others)];
  }

  private async marathonId(): Promise<string | undefined> {
    const info = await this.args.cluster.marathon.info().catch(() => undefined);
    return info?.frameworkId;
  }

  /** Has Mesos kill the remaining tasks. @returns false when the agent is dead */
  private async waitUntilDrained(agentId: string): Promise<boolean> {
    await this.assertStillDeactivated(agentId);
    await this.mesos.drain(agentId, graceSeconds);
    const result = await poll(
      async () => {
        if (await this.agent.isDead()) return "dead";
        const agent = await this.mesos.agentOf(this.args.slave);
        if (!agent || agent.isDrained) return "drained";
        const names = (await this.agent.tasks())?.map(({ name }) => name).join(", ");
        if (names !== undefined) this.report(`waiting for ${names || "the last task"} to exit`);
        return undefined;
      },
      { timeoutMs: 2 * graceSeconds * 1000, intervalMs: pollMs / 4 },
    );
    // This happens when a disconnected framework does not acknowledge its task's terminal status.
    if (!result) this.report(`Mesos did not confirm the drain within ${2 * graceSeconds} s; continuing`);
    return result !== "dead";
  }

  /** Reports progress, skipping consecutive duplicates. */
  private report(message: string): void {
    if (message !== this.lastMessage) this.progress(`${this.args.slave.hostname}: ${message}`);
    this.lastMessage = message;
  }
}

/**
 * Takes a slave out of service. It gets no new tasks. Marathon's tasks stop once their replacements are healthy, and other
 * tasks may finish. After the timeout, DRAIN_AGENT kills the rest. The agent stays deactivated until it is reactivated or
 * marked gone. An interrupted drain can be repeated.
 * @returns undefined when the slave has no registered agent
 * @throws Error when the slave is undrained meanwhile, or during an upgrade, when the slave's apps fail elsewhere
 */
export function drain(args: DrainArgs, report: Progress): Promise<Drained | undefined> {
  return new Drain(args, report).run();
}

/**
 * @param staying the other slaves that remain, excluding those that this update recreates
 * @throws Error when the slave is the last active one because one of those was drained manually
 */
export async function assertNotLastActiveSlave(mesos: MesosOperator, slave: Member, staying: readonly Member[]) {
  const active = await mesos.activeAgents();
  if (active.size !== 1 || !active.has(slave.address)) return;
  for (const other of staying) {
    if (!(await mesos.agentOf(other))?.isDeactivated) continue;
    throw new Error(
      `cannot remove ${slave.hostname}: it is the last active slave. It was not changed. First run \`drover undrain ${other.hostname}\``,
    );
  }
}

/**
 * Marks a slave's unreachable agents gone. Mesos no longer lists them, so their ids come from Marathon's tasks. Marathon
 * would otherwise wait forever for tasks with persistent volumes.
 */
export async function markUnreachableAgentsGone(marathon: MarathonClient, mesos: MesosOperator, { address }: Member) {
  const { tasks } = await marathon.call<{ tasks: Task[] }>("GET", "/v2/tasks");
  await markAllGone(
    mesos,
    tasks.filter(({ host }) => host === address).map(({ slaveId }) => slaveId),
  );
}

/** Marks agents gone, whether or not Mesos still knows them. */
export async function markAllGone(mesos: MesosOperator, agentIds: readonly string[]): Promise<void> {
  for (const id of new Set(agentIds)) {
    await mesos.markGone(id).catch((error) => {
      // Mesos has no record of this agent.
      if (!(error instanceof MesosRejection && error.status === 404)) throw error;
    });
  }
}
