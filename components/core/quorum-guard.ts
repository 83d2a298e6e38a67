import * as pulumi from "@pulumi/pulumi";
import { EarlyGuard, type Identity, QuorumGuard } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { CoreHost } from "../machines/core-host";
import { replicatedVolume } from "../storage/gluster-options";
import type { CoreService } from "./core-service";

/**
 * Replaces core machines one at a time, and only while the others are healthy. Each guard depends on everything on its
 * machine, so Pulumi deletes it first. Guards are skipped when the identity, and so the cluster, is deleted.
 */
export function guardQuorum(
  environment: Environment,
  identity: Identity,
  hosts: readonly CoreHost[],
  services: CoreService[],
  opts: pulumi.CustomResourceOptions,
): void {
  const members = environment.core.map(({ hostname, address }) => ({ hostname, address }));
  const inCluster = { ...opts, deletedWith: identity };
  for (const { machine, ssh } of hosts) {
    const guarded = {
      volume: replicatedVolume(environment),
      hostname: machine.hostname,
      machineId: machine.instance,
      timeoutSeconds: environment.readyTimeoutSeconds,
    };
    const early = new EarlyGuard(
      `guard-${machine.hostname}`,
      { ...guarded, core: pulumi.all([ssh]), members },
      inCluster,
    );
    new QuorumGuard(
      `quorum-${machine.hostname}`,
      { ...guarded, core: pulumi.all(hosts.map(({ ssh }) => ssh)) },
      { ...inCluster, dependsOn: [early, ...services] },
    );
  }
}
