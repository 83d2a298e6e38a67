import { httpRequest, type ServiceClient } from "../service-client";
import { FirstSeen } from "./first-seen";
import type { LiveTables } from "./live-tables";
import type { LostSlaveRow, SlaveRow } from "./rows";

/** The leading master's registry. For an unreachable agent it has only an id and a time. */
export interface Registry {
  slaves?: { slaves?: { info: { id: { value: string }; hostname: string } }[] };
  unreachable?: { slaves?: { id: { value: string }; timestamp: { nanoseconds: number } }[] };
}

/** The registry is also read whenever the list of agents changes. */
const registryEveryMs = 10_000;

interface Resources {
  cpus: number;
  mem: number;
  disk: number;
}

/** An agent in the master's `/state-summary`. */
export interface Agent {
  id: string;
  hostname: string;
  port: number;
  /** `slave(1)@<address>:<port>` */
  pid: string;
  active: boolean;
  /** Draining or drained. */
  deactivated?: boolean;
  version?: string;
  /** With the current master, in epoch seconds. */
  registered_time: number;
  /** Present if the agent had registered before. */
  reregistered_time?: number;
  attributes: Record<string, string | number>;
  resources: Resources;
  used_resources: Resources;
  TASK_STAGING: number;
  TASK_STARTING: number;
  TASK_RUNNING: number;
}

/** Keeps the slaves and their load up to date. */
export class SlavesWatch {
  private readonly firstSeen = new FirstSeen();
  /** By agent id. Mesos forgets the names of unreachable agents. */
  private readonly names = new Map<string, string>();
  private readonly namesByHost = new Map<string, string>();
  /** Each agent's first known start, so that a restart does not count as a replacement. */
  private readonly startTimes = new Map<string, number>();
  private lost = { agentIds: "", readAt: 0, rows: new Map<string, LostSlaveRow>() };

  constructor(
    private readonly mesos: ServiceClient,
    private readonly tables: LiveTables,
  ) {}

  async read(): Promise<void> {
    const { slaves } = await this.mesos.json<{ slaves: Agent[] }>("/state-summary");
    const rows = new Map(slaves.map((agent) => [agent.id, this.row(agent)]));
    const agentIds = [...rows.keys()].join();
    if (agentIds !== this.lost.agentIds || Date.now() - this.lost.readAt > registryEveryMs)
      this.lost = { agentIds, readAt: Date.now(), rows: await this.readLost(slaves) };
    this.tables.replace("lostSlaves", this.lost.rows);
    this.tables.replace("slaves", rows);
  }

  /** The name of the slave at an address, or the address if it is unknown. */
  nameOf(host: string): string {
    return this.namesByHost.get(host) ?? host;
  }

  private row(agent: Agent): SlaveRow {
    const row = slaveRow(agent);
    this.names.set(agent.id, row.name);
    this.namesByHost.set(row.address, row.name);
    return { ...row, since: this.firstSeen.since(agent.id, row.state !== "active") };
  }

  /** The agents that the summary omits: unreachable ones, and those that a new master is still waiting for. */
  private async readLost(agents: readonly Agent[]): Promise<Map<string, LostSlaveRow>> {
    const registry = await this.mesos.json<Registry>("/registrar(1)/registry");
    const rows = new Map<string, LostSlaveRow>();
    const registered = new Set(agents.map(({ id }) => id));
    for (const { info } of registry.slaves?.slaves ?? []) {
      const id = info.id.value;
      if (!registered.has(id))
        rows.set(id, { name: this.names.get(id) ?? info.hostname, since: this.firstSeen.since(id, true) });
    }
    const startTimes = await Promise.all(agents.map((agent) => this.startTime(agent).catch(() => 0)));
    for (const { id, at } of stillLost(registry, startTimes))
      rows.set(id, { name: this.names.get(id), since: new Date(at).toISOString() });
    return rows;
  }

  /** In milliseconds. A master failover resets `registered_time`, so the agent's uptime is used then. */
  private async startTime({ id, pid, registered_time, reregistered_time }: Agent): Promise<number> {
    if (reregistered_time === undefined) this.startTimes.set(id, registered_time * 1000);
    if (!this.startTimes.has(id)) {
      const { body } = await httpRequest(new URL(`http://${pid.split("@")[1]}/metrics/snapshot`), { timeoutMs: 1_000 });
      this.startTimes.set(id, Date.now() - JSON.parse(body)["slave/uptime_secs"] * 1000);
    }
    return this.startTimes.get(id) ?? 0;
  }
}

export function slaveRow(agent: Agent): SlaveRow {
  const { hostname, attributes, resources, used_resources: used } = agent;
  const zone = attributes.rack ?? attributes.zone;
  const tasks = agent.TASK_STAGING + agent.TASK_STARTING + agent.TASK_RUNNING;
  return {
    name: String(attributes.drover_machine ?? attributes.machine ?? hostname),
    address: hostname,
    zone: zone === undefined ? undefined : String(zone),
    attributes,
    mesosVersion: agent.version,
    state: agent.deactivated ? "drained" : agent.active ? "active" : "silent",
    ...(agent.deactivated && tasks > 0 && { isDraining: true }),
    tasks,
    cpus: { used: used.cpus, total: resources.cpus },
    memMb: { used: used.mem, total: resources.mem },
    diskMb: { used: used.disk, total: resources.disk },
  };
}

/**
 * The unreachable agents that have not been replaced. A recreated machine registers as a new agent, while the old one
 * stays in the registry for weeks. So each agent cancels out the last one that became unreachable before it started.
 * @param startTimes of the registered agents, in milliseconds
 */
function stillLost({ unreachable }: Registry, startTimes: readonly number[]): { id: string; at: number }[] {
  const lost = (unreachable?.slaves ?? [])
    .map(({ id, timestamp }) => ({ id: id.value, at: timestamp.nanoseconds / 1e6 }))
    .sort((a, b) => a.at - b.at);
  for (const startTime of startTimes.toSorted((a, b) => a - b)) {
    const replaced = lost.findLastIndex(({ at }) => at < startTime);
    if (replaced >= 0) lost.splice(replaced, 1);
  }
  return lost;
}
