import { expect, it } from "vitest";
import { parseSubnet, type Subnet } from "../../stacks/addresses";
import { checkSubnet, overlapping } from "./subnet";
import { mockDocker } from "./test/other-hosts";

const subnet = parseSubnet("10.77.0.0/24") as Subnet;
const networks = (...subnets: string[]) => [{ name: "theirs", subnets }];

it.each(["10.77.0.0/24", "10.77.0.128/25", "10.0.0.0/8", "10.77.0.4/30"])("detects the overlap of %s", (cidr) => {
  expect(overlapping(subnet, networks("fd00::/64", cidr))?.name).toBe("theirs");
});

it("accepts adjacent and IPv6 subnets", () => {
  expect(overlapping(subnet, networks("10.77.1.0/24", "10.76.255.0/24", "172.17.0.0/16", "fd00::/64"))).toBeUndefined();
});

it("checks the other networks when a listed one has been removed", async () => {
  mockDocker({
    cases: `"network ls"*) printf 'removed\\nkept\\n' ;;
"network inspect"*) echo 'theirs 10.77.0.0/24 '; echo 'Error response from daemon: network removed not found' >&2; exit 1 ;;`,
  });
  await expect(checkSubnet("local", subnet)).rejects.toThrow("taken by the Docker network theirs");
  await expect(checkSubnet("local", parseSubnet("10.78.0.0/24") as Subnet)).resolves.toBeUndefined();
});
