import { modelOf } from "../clouds";
import { machineOf, partOf } from "../model/machine";
import type { ResourceRule } from "../rule";

/** The parts that may have a public address. The NAT gateway's is only for outbound traffic. */
const allowed = ["front-door", "bastion", "nat"];

const isAllowed = (part: string) =>
  allowed.some((name) => part === name || part.startsWith(`${name}-`) || part.endsWith(`-${name}`));

/** A machine without a public address is safe from a wrong firewall rule. */
export const publicAddresses: ResourceRule = {
  name: "public-addresses",
  description: "Only the load balancer, the bastion and the NAT gateway have public addresses.",
  level: "mandatory",
  resource(resource) {
    const part = partOf(resource) ?? resource.name;
    if (isAllowed(part) || isAllowed(resource.name)) return [];
    return modelOf(resource)?.isPublicAddress(resource)
      ? [`a public address for ${part} is not allowed: only ${allowed.join(", ")} may have one`]
      : [];
  },
};

/** Slaves run users' code. They reach the internet through NAT, and are reached through the load balancer. */
export const slaveAddresses: ResourceRule = {
  name: "slave-addresses",
  description: "Slaves have no public address.",
  level: "mandatory",
  resource(resource, { environment }) {
    const machine = machineOf(resource, environment);
    if (machine?.role !== "slave") return [];
    return modelOf(resource)?.publicSlave(resource, environment) ?? [];
  },
};
