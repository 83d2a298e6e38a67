import type { AgentFacts } from "@drover/lib/marathon/model/instance";
import { zoneOf } from "../placement/spreading";

/** Stands for a second agent while a new leader has heard of only one. */
const anyOther = "";

/** The agents whose offers are counted on, by host name: all that were heard of, until they are waited for in vain. */
export class ExpectedAgents {
  private readonly expected = new Map<string, string | undefined>([[anyOther, undefined]]);

  /** The zone of each, by host name. */
  get zones(): ReadonlyMap<string, string | undefined> {
    return this.expected;
  }

  /** It has made an offer, or has instances. */
  heardOf(agent: AgentFacts): void {
    this.expected.set(agent.host, zoneOf(agent));
    if (this.expected.size > 2) this.expected.delete(anyOther);
  }

  /** They are full or gone: nobody else is to wait for them. */
  giveUp(hosts: readonly string[]): void {
    for (const host of hosts) this.expected.delete(host);
  }
}
