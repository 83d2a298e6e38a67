import { expect, it } from "vitest";
import { parseSubnet, type Subnet } from "../../stacks/addresses";
import { overlapping } from "./subnet";

const subnet = parseSubnet("10.77.0.0/24") as Subnet;
const networks = (...subnets: string[]) => [{ name: "theirs", subnets }];

it.each(["10.77.0.0/24", "10.77.0.128/25", "10.0.0.0/8", "10.77.0.4/30"])("detects the overlap of %s", (cidr) => {
  expect(overlapping(subnet, networks("fd00::/64", cidr))?.name).toBe("theirs");
});

it("accepts adjacent and IPv6 subnets", () => {
  expect(overlapping(subnet, networks("10.77.1.0/24", "10.76.255.0/24", "172.17.0.0/16", "fd00::/64"))).toBeUndefined();
});
