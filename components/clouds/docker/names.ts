import type { Environment } from "../../../stacks/environment";

/** The Docker volume that is a local machine's data disk. */
export function dataDisk(stack: string, hostname: string): string {
  return `drover-${stack}-${hostname}-data`;
}

/** The Docker volume that holds all block volumes of a local cluster. */
export function blockStore(stack: string): string {
  return `drover-${stack}-block-store`;
}

/** The host ports that the load balancer publishes, by setting; none on other clouds. */
export function localPorts({ cloud, frontDoor }: Environment): Readonly<Record<string, number>> {
  const { ports, ...named } = frontDoor;
  return cloud === "docker" ? { ...named, ...Object.fromEntries(ports.map((port, i) => [`ports[${i}]`, port])) } : {};
}
