import type { Member } from "../ready/checks";
import type { MesosOperator } from "./mesos-operator";

/**
 * @param staying the other slaves that remain, excluding those that this update recreates
 * @throws Error when the slave is the last active one because one of those was drained manually
 */
export async function assertNotLastActiveSlave(mesos: MesosOperator, slave: Member, staying: readonly Member[]) {
  const active = await mesos.activeAgents();
  if (active.size !== 1 || !active.has(slave.address)) return;
  for (const other of staying) {
    if (!(await mesos.agentOf(other))?.isDeactivated) continue;
    throw new Error(
      `cannot remove ${slave.hostname}: it is the last active slave. It was not changed. First run \`drover undrain ${other.hostname}\``,
    );
  }
}
