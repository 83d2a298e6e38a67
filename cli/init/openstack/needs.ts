import { publicPorts, resourceName } from "../../../components/clouds/settings";
import type { Environment } from "../../../stacks/environment";

/** For the load balancer and the bastion. */
export const floatingAddresses = 2;

/** For traffic inside the cluster, from the load balancer, and to the bastion. */
export const securityGroups = 3;

/** Neutron's two egress rules per group, two ingress rules for the cluster, and those for SSH and the public ports. */
export function securityRules(environment: Environment): number {
  const { access, subnet } = environment;
  const publicRules = Object.keys(publicPorts(environment)).length * new Set([subnet.cidr, ...access.webFrom]).size;
  return 2 * securityGroups + 2 + access.sshFrom.length + publicRules;
}

/** One per core machine and slave, plus the bastion, the load balancer, the router and DHCP. */
export function ports({ core, slaves }: Environment): number {
  return core.length + slaves.length + 4;
}

/**
 * The sizes in GB of the volumes to create: the core machines' data volumes, declared volumes, and any boot volumes.
 * @param retained the names of this cluster's volumes that exist already
 */
export function newVolumes(environment: Environment, retained: readonly string[]): number[] {
  const { core, slaves, machines, openstack, blockVolumes } = environment;
  const named = [
    ...core.map(({ hostname }) => ({
      name: resourceName(environment, `${hostname}-data`),
      sizeGb: machines.core.diskGb,
    })),
    ...Object.entries(blockVolumes).map(([name, { sizeGb }]) => ({ name, sizeGb })),
  ];
  const booting = openstack?.bootVolumeGb
    ? Array<number>(core.length + slaves.length + 1).fill(openstack.bootVolumeGb)
    : [];
  return [...named.filter(({ name }) => !retained.includes(name)).map(({ sizeGb }) => sizeGb), ...booting];
}
