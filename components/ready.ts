import * as pulumi from "@pulumi/pulumi";
import { ClusterReady, type Identity } from "../plugins/drover/sdk/resources";
import type { Environment } from "../stacks/environment";
import type { FrontDoor, Slaves } from "./cloud";
import type { CoreService } from "./core/core-service";
import type { CoreHost } from "./machines/core-host";

export interface ReadyArgs {
  environment: Environment;
  identity: Identity;
  hosts: readonly CoreHost[];
  services: readonly CoreService[];
  door: FrontDoor;
  slaves: Slaves;
}

/** The load balancer's address, and the CA that verifies it. */
export function frontDoorOf({ domain }: Environment, { authorities }: Identity, { address, httpsPort }: FrontDoor) {
  return pulumi
    .all([authorities, address])
    .apply(([caCertificate, address]) => ({ address, httpsPort, domain, caCertificate }));
}

/** Waits until every part of the cluster responds, and again whenever a part is replaced. */
export function createReadinessCheck(args: ReadyArgs, opts: pulumi.CustomResourceOptions): ClusterReady {
  const { environment, identity, hosts, services, door, slaves } = args;
  const instances = [...slaves.instances, ...services.flatMap((service) => service.instances)];
  return new ClusterReady(
    "ready",
    {
      core: pulumi.all(hosts.map(({ ssh }) => ssh)),
      chronos: environment.chronos.placement,
      slaves: slaves.machines.map(({ hostname, address }) => ({ hostname, address })),
      slaveCount: slaves.number,
      revisions: slaves.revisions && pulumi.all([...slaves.revisions]),
      frontDoor: frontDoorOf(environment, identity, door),
      machineIds: pulumi.all(hosts.map(({ machine }) => machine.instance)),
      triggers: pulumi.all([...instances, door.instance]),
      timeoutSeconds: environment.readyTimeoutSeconds,
    },
    opts,
  );
}
