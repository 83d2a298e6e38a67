import { publicPorts } from "../../../components/clouds/settings";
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

/** The core machines' data volumes, and any boot volumes. */
export function volumeNeeds({ core, slaves, machines, openstack }: Environment): {
  volumes: number;
  volumesGb: number;
} {
  const booting = openstack?.bootVolumeGb ? core.length + slaves.length + 1 : 0;
  return {
    volumes: core.length + booting,
    volumesGb: core.length * machines.core.diskGb + booting * (openstack?.bootVolumeGb ?? 0),
  };
}
