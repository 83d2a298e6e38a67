import * as loadbalancer from "@pulumi/openstack/loadbalancer";
import * as networking from "@pulumi/openstack/networking";
import type * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { frontDoorAddress } from "../../../stacks/addresses";
import { loadBalancerPolicy } from "../../../templates/haproxy/settings";
import type { FrontDoor } from "../../cloud";
import type { CoreMachine } from "../../machines/machine";
import { doorPorts, resourceName } from "../settings";
import type { ClusterNetwork } from "./network";
import { type Scope, tagsOfStack } from "./scope";

const { ports, probePath, probeSeconds, failures, idleMinutes } = loadBalancerPolicy;

/** Octavia counts in milliseconds. */
const silentMs = idleMinutes * 60_000;

/** The public address of the front door, on a port that the load balancer or keepalived holds. */
function publicAddress(
  { environment, settings, opts }: Scope,
  network: ClusterNetwork,
  portId: pulumi.Input<string>,
): networking.FloatingIp {
  return new networking.FloatingIp(
    childName(opts, "front-door-address"),
    {
      pool: settings.externalNetwork,
      portId,
      description: resourceName(environment, "front-door"),
      tags: tagsOfStack(environment, "front-door"),
    },
    // The network outside is reached by the router only.
    { ...opts, dependsOn: network.router },
  );
}

function doorAt(address: networking.FloatingIp, instance: pulumi.Output<string>): FrontDoor {
  return { address: address.address, httpPort: ports.http, httpsPort: ports.https, instance };
}

/** Octavia in TCP mode in front of the front proxies; one that is not healthy on its HTTP port gets neither. */
export function octaviaFrontDoor(scope: Scope, network: ClusterNetwork, core: readonly CoreMachine[]): FrontDoor {
  const { environment, opts } = scope;
  const tags = tagsOfStack(environment, "front-door");
  const balancer = new loadbalancer.LoadBalancer(
    childName(opts, "front-door"),
    {
      name: resourceName(environment, "front-door"),
      vipSubnetId: network.subnet.id,
      vipAddress: frontDoorAddress(environment.subnet),
      tags,
    },
    opts,
  );
  for (const [protocol, port] of Object.entries(doorPorts(environment))) {
    const name = resourceName(environment, protocol);
    const listener = new loadbalancer.Listener(
      childName(opts, `front-door-${protocol}`),
      {
        name,
        loadbalancerId: balancer.id,
        protocol: "TCP",
        protocolPort: port,
        allowedCidrs: [...environment.access.webFrom],
        timeoutClientData: silentMs,
        timeoutMemberData: silentMs,
        tags,
      },
      opts,
    );
    const pool = new loadbalancer.Pool(
      childName(opts, `front-door-${protocol}`),
      { name, listenerId: listener.id, protocol: "TCP", lbMethod: "LEAST_CONNECTIONS" },
      opts,
    );
    const members = core.map(({ hostname, address }) => ({
      name: hostname,
      address,
      protocolPort: port,
      monitorPort: ports.http,
      subnetId: network.subnet.id,
    }));
    new loadbalancer.Members(childName(opts, `front-door-${protocol}`), { poolId: pool.id, members }, opts);
    new loadbalancer.Monitor(
      childName(opts, `front-door-${protocol}`),
      {
        name,
        poolId: pool.id,
        type: "HTTP",
        urlPath: probePath,
        expectedCodes: "200",
        delay: probeSeconds.cloud,
        timeout: 3,
        maxRetries: failures,
        maxRetriesDown: failures,
      },
      opts,
    );
  }
  return doorAt(publicAddress(scope, network, balancer.vipPortId), balancer.id);
}

/** Where a cloud has no Octavia: an address that moves between the core machines. Nothing is bound to its port. */
export function virtualAddress(scope: Scope, network: ClusterNetwork): networking.Port {
  const { environment, opts } = scope;
  return new networking.Port(
    childName(opts, "front-door"),
    {
      name: resourceName(environment, "front-door"),
      networkId: network.network.id,
      fixedIps: [{ subnetId: network.subnet.id, ipAddress: frontDoorAddress(environment.subnet) }],
      securityGroupIds: [network.front.id],
      tags: tagsOfStack(environment, "front-door"),
    },
    opts,
  );
}

export function keepalivedFrontDoor(scope: Scope, network: ClusterNetwork, port: networking.Port): FrontDoor {
  return doorAt(publicAddress(scope, network, port.id), port.id);
}
