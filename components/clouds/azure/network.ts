import * as network from "@pulumi/azure-native/network";
import * as privatedns from "@pulumi/azure-native/privatedns";
import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { formatAddress, type Subnet } from "../../../stacks/addresses";
import { publicPorts, resourceName } from "../settings";
import { allZones, placed, type Scope } from "./scope";

/** Ids of the subnets. */
export interface ClusterNetwork {
  core: pulumi.Output<string>;
  slaves: pulumi.Output<string>;
  bastion: pulumi.Output<string>;
}

/** The prefix length of the subnets for core machines and the bastion. */
const corePrefix = 27;

/** The longest prefix of a network that can be divided. */
export const longestPrefix = 25;

/** The core subnet comes first, then the bastion's. Slaves have the upper half of the network. */
export function subnetRanges({ base, prefix }: Subnet): Record<keyof ClusterNetwork, string> {
  const coreSize = 2 ** (32 - corePrefix);
  return {
    core: `${formatAddress(base)}/${corePrefix}`,
    bastion: `${formatAddress(base + coreSize)}/${corePrefix}`,
    slaves: `${formatAddress(base + 2 ** (31 - prefix))}/${prefix + 1}`,
  };
}

/** Addresses that Azure reserves in each subnet. */
const reservedAddresses = 5;

/** How many slaves the upper half of the network has addresses for. */
export function slaveAddressCount({ prefix }: Subnet): number {
  return 2 ** (31 - prefix) - reservedAddresses;
}

interface Rule {
  name: string;
  ports: string[];
  from: readonly string[];
}

/** Azure's default rules deny all other traffic from outside the network. */
function securityGroup(scope: Scope, part: string, rules: readonly Rule[]): network.NetworkSecurityGroup {
  return new network.NetworkSecurityGroup(
    childName(scope.opts, `${part}-access`),
    {
      ...placed(scope, "network"),
      networkSecurityGroupName: resourceName(scope.environment, `${part}-access`),
      securityRules: rules.map(({ name, ports, from }, i) => ({
        name,
        priority: 100 + 10 * i,
        direction: "Inbound",
        access: "Allow",
        protocol: "Tcp",
        ...(from.includes("0.0.0.0/0") ? { sourceAddressPrefix: "Internet" } : { sourceAddressPrefixes: [...from] }),
        sourcePortRange: "*",
        destinationAddressPrefix: "*",
        destinationPortRanges: ports,
      })),
    },
    scope.opts,
  );
}

/** The outbound path of core machines and slaves. */
function natGateway(scope: Scope): network.NatGateway {
  const { environment, settings, opts } = scope;
  const sku = { name: settings.natGateway };
  const isZoneRedundant = sku.name === "StandardV2";
  // Azure cannot change the SKU. With other names, Pulumi creates new ones, switches the subnets and deletes the old ones.
  const part = isZoneRedundant ? "nat-v2" : "nat";
  const name = resourceName(environment, part);
  const address = new network.PublicIPAddress(
    childName(opts, `${part}-address`),
    {
      ...placed(scope, "network"),
      publicIpAddressName: name,
      publicIPAllocationMethod: "Static",
      sku,
      // Azure puts a StandardV2 address in all zones of the region, including those that the cluster does not use.
      zones: isZoneRedundant && settings.zones.length > 0 ? ["1", "2", "3"] : allZones(settings),
    },
    opts,
  );
  return new network.NatGateway(
    childName(opts, part),
    {
      ...placed(scope, "network"),
      natGatewayName: name,
      sku,
      publicIpAddresses: [{ id: address.id }],
      idleTimeoutInMinutes: 10,
    },
    opts,
  );
}

/** The network and its three subnets. Only the public ports and SSH to the bastion are open. */
export function clusterNetwork(scope: Scope): ClusterNetwork {
  const { environment, opts } = scope;
  const { access, subnet } = environment;
  const name = (part: string) => resourceName(environment, part);
  const ports = Object.values(publicPorts(environment)).map(String);
  const front = securityGroup(scope, "core", [{ name: "front-door", ports, from: access.webFrom }]);
  const ssh = securityGroup(scope, "bastion", [{ name: "ssh", ports: ["22"], from: access.sshFrom }]);
  const closed = securityGroup(scope, "slaves", []);

  const nat = natGateway(scope);
  const ranges = subnetRanges(subnet);
  const inside = (part: keyof ClusterNetwork, group: network.NetworkSecurityGroup) => ({
    name: part,
    addressPrefix: ranges[part],
    networkSecurityGroup: { id: group.id },
    natGateway: part === "bastion" ? undefined : { id: nat.id },
    defaultOutboundAccess: false,
  });
  const vnet = new network.VirtualNetwork(
    childName(opts, "network"),
    {
      ...placed(scope, "network"),
      virtualNetworkName: name("network"),
      addressSpace: { addressPrefixes: [subnet.cidr] },
      subnets: [inside("core", front), inside("slaves", closed), inside("bastion", ssh)],
    },
    opts,
  );
  privateZone(scope, vnet);
  const idOf = (part: keyof ClusterNetwork) => pulumi.interpolate`${vnet.id}/subnets/${part}`;
  return { core: idOf("core"), slaves: idOf("slaves"), bastion: idOf("bastion") };
}

/** Azure registers every machine as `<machine>.drover-<environment>.internal`. BIND forwards those queries. */
function privateZone(scope: Scope, vnet: network.VirtualNetwork): void {
  const { environment, opts } = scope;
  const { tags, resourceGroupName } = placed(scope, "network");
  const zone = new privatedns.PrivateZone(
    childName(opts, "names"),
    { resourceGroupName, tags, location: "Global", privateZoneName: `drover-${environment.name}.internal` },
    opts,
  );
  new privatedns.VirtualNetworkLink(
    childName(opts, "names"),
    {
      resourceGroupName,
      tags,
      location: "Global",
      privateZoneName: zone.name,
      virtualNetworkLinkName: resourceName(environment, "names"),
      virtualNetwork: { id: vnet.id },
      registrationEnabled: true,
    },
    opts,
  );
}
