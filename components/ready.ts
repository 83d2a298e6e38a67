import * as pulumi from "@pulumi/pulumi";
import { ClusterReady, type Identity, type MachineConfig, type PoolConfig } from "../plugins/drover/sdk/resources";
import type { Environment } from "../stacks/environment";
import type { PublicEndpoint, Slaves } from "./cloud";
import type { CoreService } from "./core/core-service";
import type { CoreHost } from "./machines/core-host";

export interface ReadyArgs {
  environment: Environment;
  identity: Identity;
  hosts: readonly CoreHost[];
  services: readonly CoreService[];
  endpoint: PublicEndpoint;
  slaves: Slaves;
  /** The configurations of the slaves. */
  configs: readonly (MachineConfig | PoolConfig)[];
}

/** The load balancer's address, and the CA that verifies it. */
export function endpointAccess(
  { domain }: Environment,
  { authorities }: Identity,
  { address, httpsPort }: PublicEndpoint,
) {
  return pulumi
    .all([authorities, address])
    .apply(([caCertificate, address]) => ({ address, httpsPort, domain, caCertificate }));
}

/** Waits until every part of the cluster responds, and again whenever a part is replaced or reconfigured. */
export function createReadinessCheck(args: ReadyArgs, opts: pulumi.CustomResourceOptions): ClusterReady {
  const { environment, identity, hosts, services, endpoint, slaves, configs } = args;
  // A slave that the update found down does not hold it up.
  const down = pulumi.all(configs.map(({ behind }) => behind)).apply((names) => names.flat());
  const expected = slaves.machines.map(({ hostname, address }) => ({ hostname, address }));
  const serials = configs.map(({ serial }) => serial.apply(String));
  const instances = [...slaves.instances, ...serials, ...services.flatMap((service) => service.instances)];
  return new ClusterReady(
    "ready",
    {
      core: pulumi.all(hosts.map(({ ssh }) => ssh)),
      chronos: environment.chronos.placement,
      slaves: down.apply((names) => expected.filter(({ hostname }) => !names.includes(hostname))),
      slaveCount: down.apply((names) => slaves.number - names.length),
      frontDoor: endpointAccess(environment, identity, endpoint),
      machineIds: pulumi.all(hosts.map(({ machine }) => machine.instance)),
      triggers: pulumi.all([...instances, endpoint.instance]),
      timeoutSeconds: environment.readyTimeoutSeconds,
    },
    opts,
  );
}
