import { setTimeout as delay } from "node:timers/promises";
import type { Environment } from "../../stacks/environment";
import type { Progress } from "../progress";
import type { Member } from "../ready/checks";

/** How an update makes slaves again. */
export interface RollingPlan {
  /** All that there are to be, in the order in which they go. */
  slaves: Member[];
  /** How many of them may be away at once. */
  maxUnavailable: number;
  /** How long one may take from the beginning of its drain until it is back. */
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

/** Ids of the agents that may be given tasks, by their slaves' addresses. */
export type ActiveAgents = ReadonlyMap<string, string>;

/** What a slave that waits its turn asks about the others. */
export interface SlaveProbes {
  agents(): Promise<ActiveAgents>;
  /** Whether its proxy answers, without which tasks there reach no other app. */
  serves(slave: Member): Promise<boolean>;
}

const pollMs = 2_000;

/** Lets slaves go a few at a time: the next one when those before it are back. */
export class RollingUpdate {
  /** The agents of slaves that were let go, by address: undefined for one that was away already. */
  private readonly left = new Map<string, string | undefined>();
  /** Agents whose slave's proxy has answered: it is not asked again. */
  private readonly serving = new Set<string>();
  private failedAt: string | undefined;

  constructor(readonly plan: RollingPlan) {}

  /** True for a slave that is to be there again; false for one that goes for good. */
  has({ hostname }: Member): boolean {
    return this.plan.slaves.some((slave) => slave.hostname === hostname);
  }

  /** True for a slave that has had its turn. */
  hasHadTurn({ address }: Member): boolean {
    return this.left.has(address);
  }

  /** A slave stays after all, so the update fails: those that wait their turn stop at once. */
  abortAt({ hostname }: Member): void {
    this.failedAt ??= hostname;
  }

  /**
   * Waits until a slave may go. One that is broken goes at once, and so before those that ask with it: they look twice.
   * @throws Error when one before it has not come back, so that a broken change costs no more than `maxUnavailable`
   */
  async waitForTurn(slave: Member, looks: SlaveProbes, tell: Progress): Promise<void> {
    const { maxUnavailable, timeoutSeconds } = this.plan;
    let awaited = "";
    let sinceMs = Date.now();
    for (let freeLooks = 0; ; ) {
      const agents = await this.look(looks);
      if (this.failedAt) throw new Error(`${slave.hostname} was left as it is: the update ends at ${this.failedAt}`);
      const own = agents.get(slave.address);
      const away = this.away(slave, agents);
      freeLooks = away.length < maxUnavailable ? freeLooks + 1 : 0;
      // Who is away already costs nothing by going.
      if (own === undefined || freeLooks === 2) {
        this.left.set(slave.address, own);
        return;
      }
      const names = freeLooks > 0 ? "" : away.map(({ hostname }) => hostname).join(", ");
      if (names !== awaited) sinceMs = Date.now();
      awaited = names;
      if (Date.now() - sinceMs > timeoutSeconds * 1000) {
        throw new Error(
          `${slave.hostname} was left as it is, since after ${timeoutSeconds} s there is still no agent in Mesos, or no proxy that answers, on ${names}. Take the change back, or mend it, and run the update again`,
        );
      }
      if (names) tell(`${slave.hostname}: waits its turn, until ${names} can be given tasks again`);
      await delay(pollMs);
    }
  }

  private async look(looks: SlaveProbes): Promise<ActiveAgents> {
    const agents = await looks.agents();
    await Promise.all(
      this.plan.slaves.map(async (slave) => {
        const agent = agents.get(slave.address);
        if (agent && !this.serving.has(agent) && (await looks.serves(slave))) this.serving.add(agent);
      }),
    );
    return agents;
  }

  /**
   * Those that are missed: who was let go and does not work with a new agent, and who is before this one and does not work,
   * because an earlier update has broken it. Who comes after may be new, and is made later.
   */
  private away(slave: Member, agents: ActiveAgents): Member[] {
    const { slaves } = this.plan;
    const own = slaves.findIndex(({ hostname }) => hostname === slave.hostname);
    return slaves.filter(({ address }, i) => {
      if (i === own) return false;
      const agent = agents.get(address);
      const works = agent !== undefined && this.serving.has(agent);
      return this.left.has(address) ? !works || agent === this.left.get(address) : i < own && !works;
    });
  }
}
