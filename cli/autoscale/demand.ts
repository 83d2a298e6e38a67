import type { Member } from "@drover/lib/http/tunnel";
import { MesosOperator } from "@drover/lib/mesos/operator";
import type { RunningCluster } from "../cluster/cluster";
import { coreTargets } from "../cluster/ssh-targets";
import { say } from "../terminal/progress";
import { type Demand, type Resources, waitingFor } from "./wanted-slaves";

interface MesosState {
  slaves: { active: boolean; resources: Resources; used_resources: Resources }[];
}

/**
 * How many slaves must stay. While any slave is drained or unreachable all stay: its volumes cannot move, and the others
 * may be the only working ones.
 */
async function minimumSlaveCount({ name, outputs, link }: RunningCluster, slaves: readonly Member[]): Promise<number> {
  // The cloud would choose the member, so its tasks could not be moved first, and the removal could not be cancelled.
  if (slaves.length > 0 && !outputs.machines.some(({ role }) => role === "slave")) {
    say(`${name}: a scale set is only scaled out. To remove slaves, lower drover:slaves and run: drover up ${name}`);
    return slaves.length;
  }
  const mesos = new MesosOperator(link.dial, coreTargets(name, outputs));
  const active = await mesos.activeAgents();
  const out = slaves.filter(({ address }) => !active.has(address)).map(({ hostname }) => hostname);
  if (out.length === 0) return 0;
  say(`${name}: not scaling in while slaves are inactive: ${out.join(", ")}`);
  return slaves.length;
}

/** Measures what the slaves offer, what tasks use and what Marathon waits for. */
export async function demandOf(cluster: RunningCluster, slaves: readonly Member[]): Promise<Demand> {
  const [queue, state, held] = await Promise.all([
    cluster.marathon.queue(),
    cluster.request<MesosState>("mesos", "/state-summary"),
    minimumSlaveCount(cluster, slaves),
  ]);
  const active = state.slaves.filter((slave) => slave.active);
  const [first] = active;
  if (!first) throw new Error("no slave is active, so a slave's capacity is unknown. Run: drover status");
  const used = (of: keyof Resources) => active.reduce((sum, slave) => sum + slave.used_resources[of], 0);
  return {
    slaves: slaves.length,
    held,
    slave: first.resources,
    used: { cpus: used("cpus"), mem: used("mem") },
    waiting: waitingFor(queue, first.resources),
  };
}
