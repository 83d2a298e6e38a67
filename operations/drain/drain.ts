import { setTimeout as delay } from "node:timers/promises";
import type { Workplace } from "@drover/lib/marathon/workplace";
import type { Progress } from "../progress";
import type { Member } from "../ready/checks";
import { AgentWatch } from "./agent-watch";
import { MesosOperator } from "./mesos-operator";
import { failingElsewhere, moveApps, withReasons } from "./tasks";

export interface DrainArgs {
  cluster: Workplace;
  core: readonly Member[];
  slave: Member;
  /** How long tasks may take to be healthy elsewhere, or to end by themselves. */
  timeoutSeconds: number;
  /** True where the others may have been broken just now: apps that do not work there keep their tasks here. */
  isUpgrade?: boolean;
}

/** What became of a slave's agent. */
export interface Drained {
  agentId: string;
  /** False for one that has not answered for so long that it counts as dead. */
  isAlive: boolean;
}

const pollMs = 1_000;

/** What a task may take from the signal that asks it to end until it is killed. */
const graceSeconds = 30;

/** One drain of one slave. */
class Drain {
  private readonly mesos: MesosOperator;
  private readonly agent: AgentWatch;
  private told = "";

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
      this.tell("Mesos has no agent there, so there is nothing to drain");
      return undefined;
    }
    const agentId = agent.id;
    await this.mesos.deactivate(agentId);
    this.tell("gets no new tasks");
    const isAlive = (await this.untilMoved(agentId)) && (await this.untilDrained(agentId));
    this.tell(isAlive ? "drained" : "does not answer, so nothing is waited for");
    return { agentId, isAlive };
  }

  /** Waits until tasks have gone by themselves, or their time is over. @returns false when the agent is dead */
  private async untilMoved(agentId: string): Promise<boolean> {
    const { timeoutSeconds } = this.args;
    const began = Date.now();
    const until = began + timeoutSeconds * 1000;
    while (!(await this.agent.isDead())) {
      const left = await this.left(agentId);
      if (left?.length === 0) return true;
      if (Date.now() >= until) {
        if (this.args.isUpgrade) await this.stayForFailingApps(agentId, began);
        this.tell(`ends what is left after ${timeoutSeconds} s${left ? `: ${left.join(", ")}` : ""}`);
        return true;
      }
      if (left) this.tell(`waits for ${left.join(", ")}`);
      await delay(pollMs);
    }
    return false;
  }

  /** @throws Error, with the slave in service again, when apps that still run here do not work on the others */
  private async stayForFailingApps(agentId: string, sinceMs: number): Promise<void> {
    const { cluster, slave, timeoutSeconds } = this.args;
    const apps = (await moveApps(cluster.marathon, agentId)) ?? [];
    const failing = await failingElsewhere(cluster.marathon, apps, slave, sinceMs);
    if (failing.length === 0) return;
    await this.mesos.reactivate(agentId);
    throw new Error(
      `${slave.hostname} was left as it is, with its tasks, since after ${timeoutSeconds} s they do not work elsewhere: ${failing.join("; ")}. If the change has broken those slaves, take it back and run the update again. If the apps only need longer, raise drover:drainTimeoutSeconds; \`drover drain ${slave.hostname}\` ends them all the same`,
    );
  }

  /** Names of what is worth waiting for; undefined while the agent or Marathon does not answer. */
  private async left(agentId: string): Promise<string[] | undefined> {
    const { cluster } = this.args;
    const tasks = await this.agent.tasks();
    if (!tasks) return undefined;
    if (tasks.length === 0) return [];
    const [apps, own] = await Promise.all([moveApps(cluster.marathon, agentId), this.marathonId()]);
    if (!apps) return undefined;
    const others = tasks.filter(({ frameworkId }) => frameworkId !== own).map(({ name }) => name);
    // With no slave left to go to, apps are not waited for.
    const movable = apps.length > 0 && (await this.mesos.countActive()) > 0 ? apps : [];
    return [...(await withReasons(cluster.marathon, movable)), ...new Set(others)];
  }

  private async marathonId(): Promise<string | undefined> {
    const info = await this.args.cluster.marathon.info().catch(() => undefined);
    return info?.frameworkId;
  }

  /** Has Mesos end what is left. @returns false when the agent is dead */
  private async untilDrained(agentId: string): Promise<boolean> {
    await this.mesos.drain(agentId, graceSeconds);
    const until = Date.now() + 2 * graceSeconds * 1000;
    while (!(await this.agent.isDead())) {
      const agent = await this.mesos.agentOf(this.args.slave);
      if (!agent || agent.isDrained) return true;
      if (Date.now() > until) {
        // As when a framework is away, and does not acknowledge the end of its task.
        this.tell(`Mesos has not confirmed the end of its tasks in ${2 * graceSeconds} s, and is not waited for`);
        return true;
      }
      const tasks = await this.agent.tasks();
      if (tasks) {
        const names = tasks.map(({ name }) => name).join(", ");
        this.tell(`waits for the end of ${names || "its last task"}`);
      }
      await delay(pollMs / 4);
    }
    return false;
  }

  /** Says each thing once. */
  private tell(what: string): void {
    if (what !== this.told) this.progress(`${this.args.slave.hostname}: ${what}`);
    this.told = what;
  }
}

/**
 * Takes a slave out of service: it gets no new tasks, Marathon's are healthy elsewhere before they end here, others may
 * end by themselves; what is left when the time is over is ended by Mesos' DRAIN_AGENT. It stays so until it is
 * reactivated or gone. Can be done again after it was cut off.
 * @returns undefined when Mesos has no agent there
 * @throws Error in an upgrade, when its apps fail elsewhere
 */
export function drain(args: DrainArgs, tell: Progress): Promise<Drained | undefined> {
  return new Drain(args, tell).run();
}
