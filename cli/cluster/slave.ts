import type { SshTarget } from "@drover/lib/ssh/connection";
import { memberInstance } from "@drover/lib/ssh/known-hosts";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import type { RunningCluster } from "./cluster";
import { type Login, sshTarget } from "./ssh-targets";

/** The slaves in the outputs, or else the registered members of scale sets. */
export async function allSlaves(cluster: RunningCluster): Promise<Login[]> {
  const planned = cluster.outputs.machines.filter(({ role }) => role === "slave");
  return planned.length > 0 ? planned : slaveLogins(cluster);
}

/** Whether a scale set may have a member of this name. Only Mesos knows which members exist. */
export function isMemberName(environment: Environment, hostname: string): boolean {
  // The suffix is the instance id in base 36.
  const pool = /^(.+)-0[0-9a-z]{5}$/i.exec(hostname)?.[1];
  return cloudFacts(environment).slavesDrainThemselves === true && environment.pools.some(({ name }) => name === pool);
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

/** Finds a machine by name, including members of scale sets. @throws Error that lists the machines */
export async function findLogin(cluster: RunningCluster, hostname: string): Promise<Login> {
  const others = cluster.outputs.machines.filter(({ role }) => role !== "slave");
  return findMachine(cluster.name, { machines: [...others, ...(await allSlaves(cluster))] }, hostname);
}

/** @throws Error that lists the machines */
export function findMachine<T extends Login>(
  stack: string,
  { machines }: { machines: readonly T[] },
  hostname: string,
): T {
  const found = machines.find((machine) => machine.hostname === hostname);
  if (found) return found;
  const known = machines.map((machine) => machine.hostname).join(", ");
  throw new Error(`${stack} has no machine ${JSON.stringify(hostname)}; it has ${known}`);
}
