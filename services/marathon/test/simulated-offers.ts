import { createLogger } from "@drover/lib/log";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { AppDefinition } from "@drover/lib/marathon/types";
import type { Offer } from "@drover/lib/mesos/types";
import type { LeaderContext } from "../leader/context";
import { InstanceRegistry } from "../leader/instance-registry";
import { LaunchQueue } from "../leader/launch-queue";
import { LeavingAgents } from "../leader/leaving-agents";
import { OfferMatcher } from "../leader/offer-matcher";
import { readSettings } from "../settings";

export interface Agent {
  zone: string;
  /** Instances of one CPU that it has room for. */
  room: number;
}

/** The real matcher and queue, with offers of the made-up agents `node0`, `node1` and so on. */
export class SimulatedOffers {
  readonly queue = new LaunchQueue();
  /** For how long an offer was last declined. */
  refusedMs = 0;
  private readonly instances = new InstanceRegistry();
  private readonly answers: Promise<unknown>[] = [];
  private readonly matcher = new OfferMatcher({
    ...{ instances: this.instances, queue: this.queue, leaving: new LeavingAgents() },
    settings: readSettings({ MARATHON_MASTER: "m" }).settings,
    log: createLogger("marathon", "silent"),
    volumeLocks: { holderFor: () => undefined },
    state: { deployments: new Map() },
    tracker: { launch: async (instance: Instance) => this.instances.put(instance) },
    framework: { id: "f", accept: async () => {}, decline: async (_: Offer, ms: number) => (this.refusedMs = ms) },
    watch: (work: Promise<unknown>) => this.answers.push(work),
  } as unknown as LeaderContext);

  constructor(private readonly agents: readonly Agent[]) {}

  want(app: AppDefinition): void {
    this.queue.want(app, app.instances);
  }

  /** These agents make offers together. @returns instances by agent */
  async round(indexes: readonly number[]): Promise<number[]> {
    this.matcher.onOffers(this.agents.flatMap((agent, at) => (indexes.includes(at) ? this.offerOf(agent, at) : [])));
    await Promise.all(this.answers.splice(0));
    return this.agents.map((_, index) => this.countOn(index));
  }

  /** All agents make offers until nothing more finds a place. @returns instances by agent */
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

  private offerOf({ zone, room }: Agent, index: number): Offer {
    const scalar = (name: string, value: number) => ({ name, type: "SCALAR" as const, scalar: { value } });
    return {
      id: { value: `o${index}` },
      agent_id: { value: `s${index}` },
      framework_id: { value: "f" },
      hostname: `node${index}`,
      attributes: [{ name: "zone", type: "TEXT", text: { value: zone } }],
      resources: [scalar("cpus", room - this.countOn(index)), scalar("mem", 200_000)],
    };
  }
}
