import type Docker from "dockerode";
import type { EndpointsConfig } from "dockerode";
import type { NetworkAttachment } from "../schema/container-parts";

type Endpoint = EndpointsConfig[string];

/** Moves a container that has not started yet from the default network to its own networks, in the given order. */
export async function joinNetworks(
  docker: Docker,
  container: string,
  attachments: readonly NetworkAttachment[],
): Promise<void> {
  if (attachments.length === 0) return;
  await docker.getNetwork("bridge").disconnect({ Container: container });
  for (const attachment of attachments) {
    await docker.getNetwork(attachment.name).connect({ Container: container, EndpointConfig: endpoint(attachment) });
  }
}

function endpoint(attachment: NetworkAttachment): Endpoint {
  const { aliases, driverOpts, gwPriority, ipv4Address, ipv6Address, linkLocalIps, macAddress } = attachment;
  const ipam = { IPv4Address: ipv4Address, IPv6Address: ipv6Address, LinkLocalIPs: linkLocalIps };
  const settings = {
    IPAMConfig: Object.values(ipam).some((value) => value !== undefined) ? ipam : undefined,
    Aliases: aliases,
    MacAddress: macAddress,
    DriverOpts: driverOpts && Object.fromEntries(driverOpts.map(splitOption)),
    GwPriority: gwPriority,
  };
  // dockerode's type describes a response, and so requires every field.
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as unknown as Endpoint;
}

function splitOption(option: string): [string, string] {
  const at = option.indexOf("=");
  return at < 0 ? [option, ""] : [option.slice(0, at), option.slice(at + 1)];
}
