import { networkInterfaces } from "node:os";
import { isPortFree } from "@drover/lib/free-port";
import { localPorts } from "../../components/clouds/docker/names";
import { formatAddress, parseAddress, parseSubnet } from "../../stacks/addresses";
import type { Environment } from "../../stacks/environment";
import { overlapping } from "../host/subnet";

/** The subnet and ports of a cluster on Docker. */
export interface DockerNetwork {
  subnet: string;
  httpPort: number;
  httpsPort: number;
}

/** "10.8.0.0/24" of the address "10.8.0.5/24". */
export function networkOf(cidr: string): string {
  const [address = "", bits = "32"] = cidr.split("/");
  const size = 2 ** (32 - Number(bits));
  return `${formatAddress(Math.floor((parseAddress(address) ?? 0) / size) * size)}/${bits}`;
}

/** The host's networks, including Docker's. */
function hostNetworks(): string[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.flatMap(({ family, cidr }) => (family === "IPv4" && cidr ? [networkOf(cidr)] : []));
}

const candidates = Array.from({ length: 100 }, (_, i) => i);

/**
 * Finds a subnet and two ports that neither the host nor another environment uses, even a stopped one.
 * @throws Error when 100 candidates are taken
 */
export async function findFreeNetwork(
  environments: readonly Environment[],
  networks = hostNetworks(),
  isFree = (port: number) => isPortFree(port, "127.0.0.1"),
): Promise<DockerNetwork> {
  const taken = [{ name: "", subnets: [...networks, ...environments.map(({ subnet }) => subnet.cidr)] }];
  const subnet = candidates
    .map((i) => parseSubnet(`10.${77 + i}.0.0/24`))
    .find((candidate) => candidate && !overlapping(candidate, taken));
  if (!subnet) throw new Error("no network from 10.77.0.0/24 to 10.176.0.0/24 is free on this host");
  const known = new Set(environments.flatMap((environment) => Object.values(localPorts(environment))));
  for (const i of candidates) {
    const [httpPort, httpsPort] = [8080 + 100 * i, 8443 + 100 * i];
    const isAvailable = async (port: number) => !known.has(port) && (await isFree(port));
    if ((await isAvailable(httpPort)) && (await isAvailable(httpsPort)))
      return { subnet: subnet.cidr, httpPort, httpsPort };
  }
  throw new Error("no two ports like 8080 and 8443 are free on this host");
}
