import { createLogger } from "@drover/lib/log";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { AppDefinition } from "@drover/lib/marathon/types";
import type { Offer } from "@drover/lib/mesos/types";
import { InstanceRegistry } from "../leader/instance-registry";
import { LaunchQueue } from "../leader/launch-queue";
import type { Leader } from "../leader/leader";
import { LeavingAgents } from "../leader/leaving-agents";
import { OfferMatcher } from "../leader/offer-matcher";
import { readSettings } from "../settings";

export interface Agent {
  zone: string;
  /** How many one-CPU instances fit. */
  capacity: number;
}

/** The real matcher and queue, with offers from simulated agents named `node0`, `node1` and so on. */
export class SimulatedOffers {
  readonly queue = new LaunchQueue();
  /** The duration of the last decline. */
  declinedMs = 0;
  private readonly instances = new InstanceRegistry();
  private readonly answers: Promise<unknown>[] = [];
  private readonly matcher = new OfferMatcher({
    ...{ instances: this.instances, queue: this.queue, leaving: new LeavingAgents() },
    settings: readSettings({ MARATHON_MASTER: "m" }).settings,
    log: createLogger("marathon", "silent"),
    volumeLocks: { holderFor: () => undefined },
    moves: { reserveTargets() {} },
    spares: { reserve() {} },
    state: { deployments: new Map() },
    tracker: { launch: async (instance: Instance) => this.instances.put(instance) },
    framework: { id: "f", accept: async () => {}, decline: async (_: Offer, ms: number) => (this.declinedMs = ms) },
    watch: (work: Promise<unknown>) => this.answers.push(work),
  } as unknown as Leader);

  constructor(private readonly agents: readonly Agent[]) {}

  enqueue(app: AppDefinition): void {
    this.queue.setPending(app, app.instances);
  }

  /**
   * Sends one batch of offers from these agents.
   * @param roles by agent, the role that its offer is allocated to
   * @returns the instance count of each agent
   */
  async round(indexes: readonly number[], roles: Record<number, string> = {}): Promise<number[]> {
    const offerOf = (agent: Agent, at: number) => ({
      ...this.offerOf(agent, at),
      allocation_info: { role: roles[at] },
    });
    this.matcher.onOffers(this.agents.flatMap((agent, at) => (indexes.includes(at) ? offerOf(agent, at) : [])));
    await Promise.all(this.answers.splice(0));
    return this.agents.map((_, index) => this.countOn(index));
  }

  /** Sends offers from all agents until nothing more is placed. @returns the instance count of each agent */
  async settle(): Promise<number[]> {
    for (;;) {
      const before = this.instances.all().length;
      const counts = await this.round([...this.agents.keys()]);
      if (before === this.instances.all().length) return counts;
    }
  }

  private countOn(index: number): number {
    return this.instances.all().filter(({ host }) => host === `node${index}`).length;
  }

  private offerOf({ zone, capacity }: Agent, index: number): Offer {
    const scalar = (name: string, value: number) => ({ name, type: "SCALAR" as const, scalar: { value } });
    return {
      id: { value: `o${index}` },
      agent_id: { value: `s${index}` },
      framework_id: { value: "f" },
      hostname: `node${index}`,
      attributes: [{ name: "zone", type: "TEXT", text: { value: zone } }],
      resources: [scalar("cpus", capacity - this.countOn(index)), scalar("mem", 200_000)],
    };
  }
}
