import { counter, gauge, type Metric, type Sample } from "@drover/lib/http/metrics";
import { type Agent, slaveRow } from "../live/slaves-watch";
import { httpRequest } from "../service-client";

/** Two requests in a row must fit in Prometheus' scrape timeout of 10 s. */
const timeoutMs = 4_500;

type Snapshot = Record<string, number | undefined>;

/** The masters, and the leader's view of the agents. */
export interface MesosState {
  /** `snapshot` is undefined for a master that does not respond. */
  masters: { address: string; snapshot?: Snapshot }[];
  leader?: Snapshot;
  /** Undefined without a responsive leader. */
  agents?: Agent[];
}

/** Never rejects, and never waits for one master after another. */
export async function readMesos(urls: readonly string[]): Promise<MesosState> {
  const masters = await Promise.all(
    urls.map(async (url) => ({
      url,
      address: new URL(url).hostname,
      snapshot: await tryGet<Snapshot>(new URL("/metrics/snapshot?timeout=3secs", url)),
    })),
  );
  const leader = masters.find(({ snapshot }) => snapshot?.["master/elected"] === 1);
  const summary = leader && (await tryGet<{ slaves: Agent[] }>(new URL("/state-summary", leader.url)));
  return { masters, leader: leader?.snapshot, agents: summary && onePerMachine(summary.slaves) };
}

function tryGet<T>(url: URL): Promise<T | undefined> {
  return httpRequest(url, { timeoutMs, signal: AbortSignal.timeout(timeoutMs) })
    .then(({ status, body }) => (status === 200 ? (JSON.parse(body) as T) : undefined))
    .catch(() => undefined);
}

/** A recreated slave is listed twice until its old agent times out. Prefers the connected agent, then the newer one. */
function onePerMachine(agents: readonly Agent[]): Agent[] {
  const sorted = agents.toSorted(
    (a, b) => Number(a.active) - Number(b.active) || a.registered_time - b.registered_time,
  );
  return [...new Map(sorted.map((agent) => [slaveRow(agent).name, agent])).values()];
}

const liveStates = ["staging", "starting", "running", "killing", "unreachable"];
const terminalStates = ["finished", "failed", "killed", "lost", "error", "dropped", "gone"];

/** `GET /metrics/mesos`. Mesos itself serves metrics only as JSON. */
export function mesosMetrics(state: MesosState, machineName: (address: string) => string): Metric[] {
  const { masters, leader, agents = [] } = state;
  const byMaster = (of: (snapshot: Snapshot | undefined) => boolean) =>
    masters.map(({ address, snapshot }): Sample => [{ machine: machineName(address) }, of(snapshot)]);
  const byAgent = (of: (agent: Agent) => Sample[1]) =>
    agents.map((agent): Sample => [{ machine: slaveRow(agent).name }, of(agent)]);
  const byState = (states: readonly string[]) =>
    states.flatMap((name): Sample[] => {
      const count = leader?.[`master/tasks_${name}`];
      return count === undefined ? [] : [[{ state: name }, count]];
    });
  const mb = 2 ** 20;
  return [
    gauge("drover_mesos_master_up", "Whether the master responds.", byMaster(Boolean)),
    gauge(
      "drover_mesos_master_elected",
      "Whether the master is the leader.",
      byMaster((snapshot) => snapshot?.["master/elected"] === 1),
    ),
    gauge("drover_mesos_quorum_size", "Masters that a quorum needs.", Math.floor(masters.length / 2) + 1),
    gauge("drover_mesos_tasks", "Tasks by state.", byState(liveStates)),
    counter("drover_mesos_terminated_tasks_total", "Tasks that ended under this leader.", byState(terminalStates)),
    gauge(
      "drover_mesos_agent_active",
      "Whether a registered agent is connected.",
      byAgent(({ active }) => active),
    ),
    gauge(
      "drover_mesos_agent_drained",
      "Whether the agent is draining or drained.",
      byAgent(({ deactivated }) => deactivated === true),
    ),
    gauge(
      "drover_mesos_agent_cpus",
      "CPUs that the agent offers.",
      byAgent(({ resources }) => resources.cpus),
    ),
    gauge(
      "drover_mesos_agent_allocated_cpus",
      "CPUs that are allocated to tasks.",
      byAgent(({ used_resources }) => used_resources.cpus),
    ),
    gauge(
      "drover_mesos_agent_memory_bytes",
      "Memory that the agent offers.",
      byAgent(({ resources }) => resources.mem * mb),
    ),
    gauge(
      "drover_mesos_agent_allocated_memory_bytes",
      "Memory that is allocated to tasks.",
      byAgent(({ used_resources }) => used_resources.mem * mb),
    ),
  ];
}
