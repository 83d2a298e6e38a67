import { modelOf } from "../clouds";
import { partOf } from "../model/machine";
import type { ResourceRule } from "../rule";

/** Parts that may have an address of the outside; nat is for ways out, and lets nobody in. */
const allowed = ["front-door", "bastion", "nat"];

const isAllowed = (part: string) =>
  allowed.some((name) => part === name || part.startsWith(`${name}-`) || part.endsWith(`-${name}`));

/** Who has no public address cannot be attacked from outside, whatever a firewall rule says. */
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
