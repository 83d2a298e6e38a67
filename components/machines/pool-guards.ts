import * as pulumi from "@pulumi/pulumi";
import { PoolGuard } from "../../plugins/drover/sdk/resources";
import type { Access, CoreHost } from "./core-host";

/** Protects the persistent volumes in pools whose slaves the cloud deletes by itself, and that therefore have no `Drain`. */
export class PoolGuards {
  constructor(
    private readonly hosts: readonly CoreHost[],
    private readonly access: Access,
    private readonly opts: pulumi.CustomResourceOptions,
  ) {}

  /** Has the volumes checked before the scale set is deleted or replaced, unless the whole cluster is deleted. */
  guardDeletion(pool: string, scaleSet: pulumi.CustomResource): void {
    const inputs = { ...this.inputs(pool), scaleSetId: scaleSet.id };
    new PoolGuard(`pool-${pool}-guard`, inputs, { ...this.opts, deletedWith: this.access.identity });
  }

  private inputs(pool: string) {
    const { name, drainTimeoutSeconds } = this.access.environment;
    return {
      stack: name,
      pool,
      core: pulumi.all(this.hosts.map(({ ssh }) => ssh)),
      timeoutSeconds: drainTimeoutSeconds,
    };
  }
}
