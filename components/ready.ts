import * as pulumi from "@pulumi/pulumi";
import { ClusterReady, type Identity } from "../plugins/drover/sdk/resources";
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

/** Waits until every part of the cluster responds, and again whenever a part is replaced. */
export function createReadinessCheck(args: ReadyArgs, opts: pulumi.CustomResourceOptions): ClusterReady {
  const { environment, identity, hosts, services, endpoint, slaves } = args;
  const instances = [...slaves.instances, ...services.flatMap((service) => service.instances)];
  return new ClusterReady(
    "ready",
    {
      core: pulumi.all(hosts.map(({ ssh }) => ssh)),
      chronos: environment.chronos.placement,
      slaves: slaves.machines.map(({ hostname, address }) => ({ hostname, address })),
      slaveCount: slaves.number,
      revisions: slaves.revisions && pulumi.all([...slaves.revisions]),
      frontDoor: endpointAccess(environment, identity, endpoint),
      machineIds: pulumi.all(hosts.map(({ machine }) => machine.instance)),
      triggers: pulumi.all([...instances, endpoint.instance]),
      timeoutSeconds: environment.readyTimeoutSeconds,
    },
    opts,
  );
}
