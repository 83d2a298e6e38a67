import type { Member } from "@drover/lib/http/tunnel";
import { poll } from "@drover/lib/poll";
import type { Progress } from "../../../operations/progress";
import type { Environment } from "../../../stacks/environment";

/** How an update replaces slaves. */
export interface RollingPlan {
  /** All slaves of the new configuration, in replacement order. */
  slaves: Member[];
  maxUnavailable: number;
  /** How long one slave may take from the start of its drain until it is available again. */
  timeoutSeconds: number;
}

/** The plan that an environment's settings describe. */
export function rollingPlan(environment: Environment): RollingPlan {
  const { slaves, maxUnavailable, drainTimeoutSeconds, readyTimeoutSeconds } = environment;
  return {
    slaves: slaves.map(({ hostname, address }) => ({ hostname, address })),
    maxUnavailable,
    timeoutSeconds: drainTimeoutSeconds + readyTimeoutSeconds,
  };
}

/** The ids of the agents that accept new tasks, by address. */
export type ActiveAgents = ReadonlyMap<string, string>;

/** The health checks that a waiting slave runs on the others. */
export interface SlaveProbes {
  agents(): Promise<ActiveAgents>;
  /** Whether the slave's proxy responds. Without it, tasks on that slave cannot reach other apps. */
  serves(slave: Member): Promise<boolean>;
}

const pollMs = 2_000;

/** Replaces at most `maxUnavailable` slaves at a time. */
export class DrainQueue {
  /** The old agent ids of slaves that have had their turn, by address; undefined if the slave was already down. */
  private readonly oldAgents = new Map<string, string | undefined>();
  /** Agents whose slave's proxy has responded. They are not probed again. */
  private readonly serving = new Set<string>();
  private failedAt: string | undefined;

  constructor(readonly plan: RollingPlan) {}

  /** Whether the slave is being replaced, as opposed to removed. */
  has({ hostname }: Member): boolean {
    return this.plan.slaves.some((slave) => slave.hostname === hostname);
  }

  hasHadTurn({ address }: Member): boolean {
    return this.oldAgents.has(address);
  }

  /** Fails the update at a slave that cannot be replaced. Waiting slaves stop at once. */
  abortAt({ hostname }: Member): void {
    this.failedAt ??= hostname;
  }

  /**
   * Waits until a slave may be replaced. Healthy slaves need two consecutive free polls, so that a broken one goes first.
   * @throws Error when an earlier slave does not recover, so that a bad change breaks at most `maxUnavailable` slaves
   */
  async waitForTurn(slave: Member, probes: SlaveProbes, progress: Progress): Promise<void> {
    const { maxUnavailable, timeoutSeconds } = this.plan;
    let awaited = "";
    let sinceMs = Date.now();
    let freePolls = 0;
    const tryTurn = async () => {
      const agents = await this.probe(probes);
      if (this.failedAt)
        throw new Error(`${slave.hostname} was not changed, because the update failed at ${this.failedAt}`);
      const own = agents.get(slave.address);
      const unavailable = this.unavailable(slave, agents);
      freePolls = unavailable.length < maxUnavailable ? freePolls + 1 : 0;
      // Replacing a slave that is already down costs no capacity.
      if (own === undefined || freePolls === 2) {
        this.oldAgents.set(slave.address, own);
        return true;
      }
      const names = freePolls > 0 ? "" : unavailable.map(({ hostname }) => hostname).join(", ");
      if (names !== awaited) sinceMs = Date.now();
      awaited = names;
      if (Date.now() - sinceMs > timeoutSeconds * 1000) {
        throw new Error(
          `cannot replace ${slave.hostname}: after ${timeoutSeconds} s, there is still no active agent or no working proxy on ${names}. ${slave.hostname} was not changed. Revert or fix the change, then run the update again`,
        );
      }
      if (names) progress(`${slave.hostname}: waiting for ${names} to accept tasks again`);
      return false;
    };
    // The timeout restarts whenever the awaited slaves change.
    await poll(tryTurn, { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs });
  }

  private async probe(probes: SlaveProbes): Promise<ActiveAgents> {
    const agents = await probes.agents();
    await Promise.all(
      this.plan.slaves.map(async (slave) => {
        const agent = agents.get(slave.address);
        if (agent && !this.serving.has(agent) && (await probes.serves(slave))) this.serving.add(agent);
      }),
    );
    return agents;
  }

  /**
   * The slaves that count against `maxUnavailable`: replaced ones without a new, working agent, and earlier ones in the order
   * that a previous update broke. Later slaves do not count, because they may be new and not created yet.
   */
  private unavailable(slave: Member, agents: ActiveAgents): Member[] {
    const { slaves } = this.plan;
    const own = slaves.findIndex(({ hostname }) => hostname === slave.hostname);
    return slaves.filter(({ address }, i) => {
      if (i === own) return false;
      const agent = agents.get(address);
      const works = agent !== undefined && this.serving.has(agent);
      return this.oldAgents.has(address) ? !works || agent === this.oldAgents.get(address) : i < own && !works;
    });
  }
}
