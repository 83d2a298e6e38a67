import type { AgentProperties } from "@drover/lib/marathon/model/instance";
import { zoneOf } from "../placement/spreading";

/** A placeholder for a second agent, while a new leader has seen only one. */
const placeholderHost = "";

/** The agents that offers are expected from: every agent seen so far, until waiting for its offer times out. */
export class ExpectedAgents {
  private readonly expected = new Map<string, string | undefined>([[placeholderHost, undefined]]);

  /** Zones by host name. */
  get zones(): ReadonlyMap<string, string | undefined> {
    return this.expected;
  }

  /** Records an agent that made an offer or runs an instance. */
  add(agent: AgentProperties): void {
    this.expected.set(agent.host, zoneOf(agent));
    if (this.expected.size > 2) this.expected.delete(placeholderHost);
  }

  /** Stops expecting offers from agents that are full or gone. */
  remove(hosts: readonly string[]): void {
    for (const host of hosts) this.expected.delete(host);
  }
}
