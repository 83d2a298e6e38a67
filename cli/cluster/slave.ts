import type { SshTarget } from "@drover/lib/ssh/connection";
import { memberInstance } from "@drover/lib/ssh/known-hosts";
import type { Outputs } from "../pulumi/state";
import type { RunningCluster } from "./cluster";
import { type Login, sshTarget } from "./ssh-targets";

/** The slaves in the outputs, or else the registered members of scale sets. */
export async function allSlaves(cluster: RunningCluster): Promise<Login[]> {
  const planned = cluster.outputs.machines.filter(({ role }) => role === "slave");
  return planned.length > 0 ? planned : slaveLogins(cluster);
}

/** Finds a slave by name. @throws Error that lists the slaves */
export async function findSlave(cluster: RunningCluster, hostname: string): Promise<SshTarget> {
  const { name, outputs } = cluster;
  const slaves = await allSlaves(cluster);
  const slave = slaves.find((machine) => machine.hostname === hostname);
  if (slave) return sshTarget(name, outputs, slave);
  const known = slaves.map((machine) => machine.hostname).join(", ");
  throw new Error(`${name} has no slave ${JSON.stringify(hostname)}; it has ${known || "none"}`);
}

/** The SSH details of every registered slave, including members of scale sets, which are not in the outputs. */
export async function slaveLogins(cluster: RunningCluster): Promise<Login[]> {
  const { slaves } = await cluster.request<{
    slaves: { id: string; hostname: string; attributes: { machine?: string } }[];
  }>("mesos", "/slaves");
  return slaves.map(({ id, hostname: address, attributes }) => {
    const known = cluster.outputs.machines.find((machine) => machine.address === address);
    return known ?? { hostname: attributes.machine ?? address, address, instance: memberInstance(id) };
  });
}

/** The SSH details of the slave with this address. */
export async function slaveLogin(cluster: RunningCluster, address: string): Promise<Login> {
  const known = cluster.outputs.machines.find((machine) => machine.address === address);
  const login = known ?? (await slaveLogins(cluster)).find((slave) => slave.address === address);
  return login ?? { hostname: address, address, instance: address };
}

/** @throws Error that lists the machines */
export function findMachine(stack: string, { machines }: Outputs, hostname: string): Outputs["machines"][number] {
  const found = machines.find((machine) => machine.hostname === hostname);
  if (found) return found;
  const known = machines.map((machine) => machine.hostname).join(", ");
  throw new Error(`${stack} has no machine ${JSON.stringify(hostname)}; it has ${known}`);
}
