import { setTimeout as delay } from "node:timers/promises";
import { type Dial, tunnelRequest } from "@drover/lib/http/tunnel";
import type { Attribute, Resource } from "@drover/lib/mesos/types";
import { mesosMasterPort } from "@drover/lib/ports";
import { electedMaster, type Member } from "../ready/checks";

/** An agent as the leading master has it. */
export interface Agent {
  id: string;
  address: string;
  attributes: Attribute[];
  /** It gets no tasks until somebody reactivates it. */
  isDeactivated: boolean;
  isDrained: boolean;
  /** Ids of the persistent volumes on it, used by a task or not. Marathon's begin with the app's name. */
  volumes: string[];
}

interface AgentsAnswer {
  agents?: {
    agent_info: { id: { value: string }; hostname: string; attributes?: Attribute[] };
    active?: boolean;
    deactivated?: boolean;
    drain_info?: { state: string };
    total_resources?: Resource[];
  }[];
  /** Known to a new leader from the registry only. */
  recovered_agents?: unknown[];
}

const volumesOf = ({ total_resources = [] }: { total_resources?: Resource[] }) =>
  total_resources.flatMap(({ disk }) => disk?.persistence?.id ?? []);

function toAgent(listed: NonNullable<AgentsAnswer["agents"]>[number]): Agent {
  const { agent_info, deactivated = false, drain_info } = listed;
  return {
    id: agent_info.id.value,
    address: agent_info.hostname,
    attributes: agent_info.attributes ?? [],
    isDeactivated: deactivated,
    isDrained: drain_info?.state === "DRAINED",
    volumes: volumesOf(listed),
  };
}

const answerLimitMs = 10_000;

/** How long a new leader is waited for: a few times what an election takes. */
const defaultLeaderLimitMs = 60_000;
const pollMs = 1_000;

/** An agent that is alive has found a new leader by then. */
const returnLimitMs = 15_000;

/** A call that Mesos understood and will not do. */
export class MesosRefusal extends Error {
  constructor(
    type: string,
    readonly status: number,
    text: string,
  ) {
    super(`Mesos refuses ${type}: ${text}`);
  }
}

/** The operator API of Mesos, at whichever master leads. All that is asked here may be asked twice. */
export class MesosOperator {
  /** Kept until it fails: masters tell who is elected only twice a second. */
  private leader: Member | undefined;
  private missedSinceMs: number | undefined;

  constructor(
    private readonly dial: Dial,
    private readonly core: readonly Member[],
    private readonly leaderLimitMs = defaultLeaderLimitMs,
  ) {}

  /** The agent of a slave; agents call themselves by their address. Undefined where Mesos has none, or has given it up. */
  async agentOf({ address }: Member): Promise<Agent | undefined> {
    const found = (await this.agents(address)).find(({ agent_info }) => agent_info.hostname === address);
    return found && toAgent(found);
  }

  /** All registered agents, connected or not. Mesos stops listing an agent once it is unreachable. */
  async registeredAgents(): Promise<Agent[]> {
    return (await this.agents()).map(toAgent);
  }

  /** Ids of the agents that may be given tasks, by their slaves' addresses. */
  async activeAgents(): Promise<ReadonlyMap<string, string>> {
    const active = (await this.agents()).filter((agent) => agent.active && !agent.deactivated);
    return new Map(active.map(({ agent_info }) => [agent_info.hostname, agent_info.id.value]));
  }

  /** Addresses of the slaves that have persistent volumes. */
  async withVolumes(): Promise<ReadonlySet<string>> {
    const agents = (await this.agents()).filter((agent) => volumesOf(agent).length > 0);
    return new Set(agents.map(({ agent_info }) => agent_info.hostname));
  }

  /** How many agents may be given tasks. */
  async countActive(): Promise<number> {
    const name = "master/slaves_active";
    const { get_metrics } = await this.call<{ get_metrics: { metrics: { name: string; value: number }[] } }>(
      "GET_METRICS",
      {},
    );
    return get_metrics.metrics.find((metric) => metric.name === name)?.value ?? 0;
  }

  /** No more tasks for an agent; those that it has run on. */
  async deactivate(id: string): Promise<void> {
    await this.call("DEACTIVATE_AGENT", { agent_id: { value: id } });
  }

  /** Ends all tasks of an agent, which gets no others. */
  async drain(id: string, graceSeconds: number): Promise<void> {
    await this.call("DRAIN_AGENT", { agent_id: { value: id }, max_grace_period: { seconds: graceSeconds } });
  }

  async reactivate(id: string): Promise<void> {
    await this.call("REACTIVATE_AGENT", { agent_id: { value: id } });
  }

  /** The agent never comes back: whatever it was given is lost, and frameworks learn that at once. */
  async markGone(id: string): Promise<void> {
    await this.call("MARK_AGENT_GONE", { agent_id: { value: id } });
  }

  /**
   * After an election they are waited for, once: slaves would otherwise seem dead, and all go at once without a drain.
   * @param wanted the address of the only one that is worth waiting for
   */
  private async agents(wanted?: string): Promise<NonNullable<AgentsAnswer["agents"]>> {
    for (;;) {
      const { agents = [], recovered_agents } = (await this.call<{ get_agents: AgentsAnswer }>("GET_AGENTS"))
        .get_agents;
      const isThere = agents.some(({ agent_info }) => agent_info.hostname === wanted);
      this.missedSinceMs = !isThere && recovered_agents?.length ? (this.missedSinceMs ?? Date.now()) : undefined;
      if (this.missedSinceMs === undefined || Date.now() - this.missedSinceMs > returnLimitMs) return agents;
      await delay(pollMs);
    }
  }

  private async call<T>(type: string, fields?: object): Promise<T> {
    const body = JSON.stringify({ type, ...(fields && { [type.toLowerCase()]: fields }) });
    const until = Date.now() + this.leaderLimitMs;
    for (;;) {
      try {
        this.leader ??= await electedMaster(this.dial, this.core);
        const question = { method: "POST", path: "/api/v1", body, limitMs: answerLimitMs };
        const { status, body: text } = await tunnelRequest(this.dial, this.leader.address, mesosMasterPort, question);
        if (status === 200) return (text === "" ? undefined : JSON.parse(text)) as T;
        if (status >= 400 && status < 500) throw new MesosRefusal(type, status, text);
        throw new Error(`the master answers ${status}`);
      } catch (error) {
        if (error instanceof MesosRefusal || Date.now() >= until) throw error;
        this.leader = undefined;
        await delay(pollMs);
      }
    }
  }
}
