import * as networking from "@pulumi/openstack/networking";
import type * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { gatewayAddress, serviceAddresses } from "../../../stacks/addresses";
import { publicPorts, resourceName } from "../settings";
import { type Scope, tagsOfStack } from "./scope";

/** A cluster's network and security groups. */
export interface ClusterNetwork {
  network: networking.Network;
  subnet: networking.Subnet;
  /** Machines depend on it for outbound traffic. */
  router: networking.RouterInterface;
  /** For core machines and slaves. */
  cluster: networking.SecGroup;
  /** For core machines, which receive the load balancer's traffic. */
  front: networking.SecGroup;
  bastion: networking.SecGroup;
}

/** Machines have fixed addresses. The cloud's own ports get theirs from a small allocation pool. */
export function clusterNetwork(scope: Scope, resolvers: readonly string[]): ClusterNetwork {
  const { environment, settings, opts } = scope;
  const name = (part: string) => resourceName(environment, part);
  const network = new networking.Network(
    childName(opts, "network"),
    { name: name("network"), adminStateUp: true, tags: tagsOfStack(environment, "network") },
    opts,
  );
  const subnet = new networking.Subnet(
    childName(opts, "subnet"),
    {
      name: name("subnet"),
      networkId: network.id,
      cidr: environment.subnet.cidr,
      ipVersion: 4,
      gatewayIp: gatewayAddress(environment.subnet),
      allocationPools: [serviceAddresses(environment.subnet)],
      dnsNameservers: [...resolvers],
      tags: tagsOfStack(environment, "network"),
    },
    opts,
  );
  const external = networking.getNetworkOutput({ name: settings.externalNetwork, external: true }, opts);
  const router = new networking.Router(
    childName(opts, "router"),
    { name: name("router"), externalNetworkId: external.id, tags: tagsOfStack(environment, "network") },
    opts,
  );
  const inside = new networking.RouterInterface(
    childName(opts, "router-interface"),
    { routerId: router.id, subnetId: subnet.id },
    opts,
  );
  return { network, subnet, router: inside, ...securityGroups(scope) };
}

/** Allows only traffic inside the cluster, SSH through the bastion, and the public ports. */
function securityGroups(scope: Scope): Pick<ClusterNetwork, "cluster" | "front" | "bastion"> {
  const { environment, opts } = scope;
  const group = (part: string, description: string) =>
    new networking.SecGroup(
      childName(opts, part),
      { name: resourceName(environment, part), description, tags: tagsOfStack(environment, "network") },
      opts,
    );
  const cluster = group("cluster", "Core machines and slaves among themselves");
  const front = group("front", "Front door to core machines");
  const bastion = group("bastion-access", "SSH to the bastion");
  const ingress = (
    name: string,
    to: networking.SecGroup,
    rule: { port?: number; remoteGroupId?: pulumi.Input<string>; remoteIpPrefix?: string },
  ) =>
    new networking.SecGroupRule(
      childName(opts, name),
      {
        direction: "ingress",
        ethertype: "IPv4",
        securityGroupId: to.id,
        remoteGroupId: rule.remoteGroupId,
        remoteIpPrefix: rule.remoteIpPrefix,
        ...(rule.port && { protocol: "tcp", portRangeMin: rule.port, portRangeMax: rule.port }),
      },
      { ...opts, deleteBeforeReplace: true },
    );
  ingress("cluster-inside", cluster, { remoteGroupId: cluster.id });
  ingress("cluster-ssh", cluster, { port: 22, remoteGroupId: bastion.id });
  for (const cidr of environment.access.sshFrom) {
    ingress(`ssh-${cidr.replace("/", "-")}`, bastion, { port: 22, remoteIpPrefix: cidr });
  }
  // Octavia connects from inside the subnet. With keepalived, clients keep their own addresses.
  for (const port of Object.values(publicPorts(environment))) {
    for (const cidr of new Set([environment.subnet.cidr, ...environment.access.webFrom])) {
      ingress(`front-${port}-${cidr.replace("/", "-")}`, front, { port, remoteIpPrefix: cidr });
    }
  }
  return { cluster, front, bastion };
}
