import { type Dial, get, type Member, tunnelRequest } from "../http/tunnel";
import { poll, retry } from "../poll";
import { mesosMasterPort } from "../ports";
import { machineTimeout } from "../ssh/timeouts";
import { responseFrom } from "../waits";
import type { Attribute, Offer, Resource } from "./types";

/** An agent as the leading master reports it. */
export interface Agent {
  id: string;
  address: string;
  attributes: Attribute[];
  /** A deactivated agent gets no new tasks. */
  isDeactivated: boolean;
  isDrained: boolean;
  /** False while a registered agent is down. Mesos does not show that for a deactivated one. */
  isConnected: boolean;
  /** The ids of its persistent volumes, whether or not a task uses them. Marathon's ids start with the app's name. */
  volumes: string[];
}

/** An agent as Mesos' GET_AGENTS lists it. */
export interface AgentEntry {
  agent_info: Pick<Offer, "hostname" | "attributes" | "domain"> & { id: { value: string } };
  active?: boolean;
  deactivated?: boolean;
  drain_info?: { state: string };
  total_resources?: Resource[];
  allocated_resources?: Resource[];
}

interface AgentsResponse {
  agents?: AgentEntry[];
  /** Agents in the registry that have not yet reregistered with a new leader. */
  recovered_agents?: unknown[];
}

const volumesOf = ({ total_resources = [] }: { total_resources?: Resource[] }) =>
  total_resources.flatMap(({ disk }) => disk?.persistence?.id ?? []);

function toAgent(listed: AgentEntry): Agent {
  const { agent_info, active = false, deactivated = false, drain_info } = listed;
  return {
    id: agent_info.id.value,
    address: agent_info.hostname,
    attributes: agent_info.attributes ?? [],
    isDeactivated: deactivated,
    isDrained: drain_info?.state === "DRAINED",
    isConnected: active || deactivated,
    volumes: volumesOf(listed),
  };
}

const requestTimeoutMs = 10_000;
const probeTimeoutMs = 3_000;

/** How long to wait for a new leader: several times the duration of an election. */
const defaultLeaderTimeoutMs = 60_000;
const pollMs = 1_000;

/** A live agent reregisters with a new leader within this time. */
const reregisterTimeoutMs = 15_000;

/** A 4xx response, which a retry would not change. */
export class MesosRejection extends Error {
  constructor(
    type: string,
    readonly status: number,
    text: string,
  ) {
    super(`Mesos rejected ${type}: ${text}`);
  }
}

/** Finds the elected Mesos master that has recovered its registry. @throws Error that lists what each master reported */
export async function findLeader(dial: Dial, core: readonly Member[]): Promise<Member> {
  const problems: string[] = [];
  for (const member of core) {
    try {
      const timeoutMs = machineTimeout(probeTimeoutMs);
      const { status, body } = await get(dial, member.address, mesosMasterPort, "/metrics/snapshot", timeoutMs);
      const metrics = status === 200 ? (JSON.parse(body) as Record<string, number>) : {};
      if (metrics["master/elected"] === 1 && metrics["registrar/log/recovered"] === 1) return member;
      problems.push(`${member.hostname} is not the leader`);
    } catch (error) {
      problems.push(`${member.hostname}: ${(error as Error).message}`);
    }
  }
  throw new Error(`no elected Mesos master (${problems.join("; ")})`);
}

/** A client of the leading master's operator API. Calls are retried, so all of them must be idempotent. */
export class MesosOperator {
  /** Cached until a call fails, because masters rate-limit their metrics endpoint to two requests a second. */
  private leader: Member | undefined;
  private recoveringSinceMs: number | undefined;

  constructor(
    private readonly dial: Dial,
    private readonly core: readonly Member[],
    private readonly leaderTimeoutMs = machineTimeout(defaultLeaderTimeoutMs),
  ) {}

  /** A slave's agent, whose hostname is the slave's address. Undefined when it is unregistered or unreachable. */
  async agentOf({ address }: Member): Promise<Agent | undefined> {
    const found = (await this.agents(address)).find(({ agent_info }) => agent_info.hostname === address);
    return found && toAgent(found);
  }

  /** All registered agents, connected or not. Mesos stops listing an agent once it is unreachable. */
  async registeredAgents(): Promise<Agent[]> {
    return (await this.agents()).map(toAgent);
  }

  /** The ids of the agents that accept new tasks, by address. */
  async activeAgents(): Promise<ReadonlyMap<string, string>> {
    const active = (await this.agents()).filter((agent) => agent.active && !agent.deactivated);
    return new Map(active.map(({ agent_info }) => [agent_info.hostname, agent_info.id.value]));
  }

  /** The agents with their resources, to simulate a placement. */
  async agentEntries(): Promise<AgentEntry[]> {
    return this.agents();
  }

  /** @throws Error unless a leading master responds */
  async assertHasLeader(): Promise<void> {
    await this.call("GET_HEALTH");
  }

  /** How many agents accept new tasks. */
  async countActive(): Promise<number> {
    const name = "master/slaves_active";
    const { get_metrics } = await this.call<{ get_metrics: { metrics: { name: string; value: number }[] } }>(
      "GET_METRICS",
      {},
    );
    return get_metrics.metrics.find((metric) => metric.name === name)?.value ?? 0;
  }

  /** Stops offering an agent's resources. Its running tasks continue. */
  async deactivate(id: string): Promise<void> {
    await this.call("DEACTIVATE_AGENT", { agent_id: { value: id } });
  }

  /** Deactivates an agent and kills all its tasks. */
  async drain(id: string, graceSeconds: number): Promise<void> {
    await this.call("DRAIN_AGENT", { agent_id: { value: id }, max_grace_period: { seconds: graceSeconds } });
  }

  async reactivate(id: string): Promise<void> {
    await this.call("REACTIVATE_AGENT", { agent_id: { value: id } });
  }

  /** Removes an agent permanently. Frameworks learn at once that its tasks and volumes are lost. */
  async markGone(id: string): Promise<void> {
    await this.call("MARK_AGENT_GONE", { agent_id: { value: id } });
  }

  /**
   * After an election, waits once for agents to reregister. They would otherwise look dead, and all be deleted undrained.
   * @param wanted wait only for the agent with this address
   */
  private async agents(wanted?: string): Promise<AgentEntry[]> {
    const list = async () => {
      const { agents = [], recovered_agents } = (await this.call<{ get_agents: AgentsResponse }>("GET_AGENTS"))
        .get_agents;
      const isListed = agents.some(({ agent_info }) => agent_info.hostname === wanted);
      this.recoveringSinceMs =
        !isListed && recovered_agents?.length ? (this.recoveringSinceMs ?? Date.now()) : undefined;
      return (
        (this.recoveringSinceMs === undefined ||
          Date.now() - this.recoveringSinceMs > machineTimeout(reregisterTimeoutMs)) &&
        agents
      );
    };
    return (await poll(list, { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs })) ?? [];
  }

  private call<T>(type: string, fields?: object): Promise<T> {
    const body = JSON.stringify({ type, ...(fields && { [type.toLowerCase()]: fields }) });
    const send = async () => {
      try {
        this.leader ??= await findLeader(this.dial, this.core);
        const request = { method: "POST", path: "/api/v1", body, timeoutMs: machineTimeout(requestTimeoutMs) };
        const { status, body: text } = await tunnelRequest(this.dial, this.leader.address, mesosMasterPort, request);
        if (status === 200) return (text === "" ? undefined : JSON.parse(text)) as T;
        if (status >= 400 && status < 500) throw new MesosRejection(type, status, text);
        throw new Error(`the Mesos master returned HTTP ${status}`);
      } catch (error) {
        if (!(error instanceof MesosRejection)) this.leader = undefined;
        throw error;
      }
    };
    const retryIf = (error: Error) => !(error instanceof MesosRejection);
    return responseFrom("Mesos", retry(send, { timeoutMs: this.leaderTimeoutMs, intervalMs: pollMs, retryIf }));
  }
}
