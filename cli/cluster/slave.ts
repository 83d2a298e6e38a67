import type { SshTarget } from "../../operations/ssh/connection";
import type { Cluster } from "./cluster";
import { type Login, sshTarget } from "./ssh-targets";

/** A slave by its name. @throws Error that names those there are */
export async function findSlave(cluster: Cluster, hostname: string): Promise<SshTarget> {
  const { name, outputs } = cluster;
  const planned = outputs.machines.filter(({ role }) => role === "slave");
  const slaves: Login[] = planned.length > 0 ? planned : await slaveLogins(cluster);
  const slave = slaves.find((machine) => machine.hostname === hostname);
  if (slave) return sshTarget(name, outputs, slave);
  const known = slaves.map((machine) => machine.hostname).join(", ");
  throw new Error(`${name} has no slave ${JSON.stringify(hostname)}; it has ${known || "none"}`);
}

/** How to log in to every slave that Mesos knows, also to those of scale sets, which the program gave no name. */
export async function slaveLogins(cluster: Cluster): Promise<Login[]> {
  const { slaves } = await cluster.request<{ slaves: { hostname: string; attributes: { machine?: string } }[] }>(
    "mesos",
    "/slaves",
  );
  return slaves.map(({ hostname: address, attributes }) => {
    const known = cluster.outputs.machines.find((machine) => machine.address === address);
    // What it calls itself is no other machine's name, ever, so that its host key can be kept by it.
    const name = attributes.machine ?? address;
    return known ?? { hostname: name, address, instance: name };
  });
}

/** How to log in to the slave with an address. */
export async function slaveLogin(cluster: Cluster, address: string): Promise<Login> {
  const known = cluster.outputs.machines.find((machine) => machine.address === address);
  const login = known ?? (await slaveLogins(cluster)).find((slave) => slave.address === address);
  return login ?? { hostname: address, address, instance: address };
}
