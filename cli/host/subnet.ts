import { parseSubnet, type Subnet } from "../../stacks/addresses";
import { type ExecError, exec } from "./exec";

/** A network on the host's Docker engine. */
interface UsedNetwork {
  name: string;
  /** In CIDR notation. IPv6 subnets are ignored. */
  subnets: readonly string[];
}

function overlap(one: Subnet, other: Subnet): boolean {
  const size = 2 ** (32 - Math.min(one.prefix, other.prefix));
  return Math.floor(one.base / size) === Math.floor(other.base / size);
}

/** The first network that overlaps the subnet. */
export function overlapping(subnet: Subnet, networks: readonly UsedNetwork[]): UsedNetwork | undefined {
  return networks.find(({ subnets }) =>
    subnets.some((cidr) => {
      const other = parseSubnet(cidr, 32);
      return other !== undefined && overlap(subnet, other);
    }),
  );
}

/** @throws Error when another Docker network overlaps a stack's subnet */
export async function checkSubnet(stack: string, subnet: Subnet): Promise<void> {
  const docker = (...args: string[]) => exec("docker", ["network", ...args], { timeoutMs: 10_000 });
  const ids = (await docker("ls", "--quiet", "--filter", "driver=bridge")).trim().split("\n");
  const format = "{{.Name}} {{range .IPAM.Config}}{{.Subnet}} {{end}}";
  const lines = await docker("inspect", "-f", format, ...ids).catch((error: ExecError) => {
    // A network can disappear after it is listed. Docker still prints the others.
    if (/not found|No such network/.test(error.output)) return error.output;
    throw error;
  });
  const networks = lines.split("\n").map((line) => {
    const [name = "", ...subnets] = line.trim().split(" ");
    return { name, subnets };
  });
  const others = networks.filter(({ name }) => name !== `drover-${stack}-network`);
  const taken = overlapping(subnet, others);
  if (!taken) return;
  throw new Error(
    `the addresses ${subnet.cidr} are taken by the Docker network ${taken.name} (${taken.subnets.join(", ")}). Remove that network, or choose another subnet: drover config set network.subnet <a.b.c.0/24> -e ${stack}`,
  );
}
