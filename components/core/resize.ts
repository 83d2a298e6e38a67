import * as pulumi from "@pulumi/pulumi";
import { CoreHandOver, CoreSettled, CoreSize, CoreVersion } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { BuildRecord } from "../build-record";
import type { Cloud } from "../cloud";
import { imageOf } from "../images";
import type { CoreHost } from "../machines/core-host";
import { dataFolder } from "./ports";

/** The resource that rejects an unsafe change of `drover:core`. */
export function coreSize({ core }: Environment, cloud: Cloud, opts: pulumi.CustomResourceOptions): CoreSize {
  const members = core.map(({ hostname, id, address }) => ({ hostname, id, address }));
  return new CoreSize("core-size", { members, fixedBy: cloud.coreFixedBy }, opts);
}

/** The resource that counts the changes that the core must finish before the slaves follow. */
export function coreVersion(
  environment: Environment,
  build: BuildRecord,
  opts: pulumi.CustomResourceOptions,
): CoreVersion {
  const images = (["zookeeper", "mesos"] as const).map((name) => imageOf(name, environment, build));
  return new CoreVersion(
    "core-version",
    { images, sharedVolume: environment.sharedVolume.enabled, rotation: environment.rotation },
    opts,
  );
}

/** Orders the steps when core machines are added, removed or upgraded. See docs/design/updates.md. */
export interface Resize {
  /** The number of such changes so far. */
  resizes: pulumi.Output<number>;
  /** ZooKeeper and the masters depend on this. */
  handOver: CoreHandOver;
  /** A dependency that is ready once these resources are and the core is healthy. It waits only after a change. */
  after(name: string, resources: pulumi.Resource[]): pulumi.Output<pulumi.CustomResource>;
}

/** Creates the hand-over resource and the ordering around it. */
export function planResize(
  { restart, readyTimeoutSeconds }: Environment,
  { size, version }: { size: CoreSize; version: CoreVersion },
  hosts: readonly CoreHost[],
  opts: pulumi.CustomResourceOptions,
): Resize {
  const { resizes } = size;
  // Outputs of changing resources are unknown in a preview, which would then show every slave as replaced.
  const changes = pulumi.all([resizes, pulumi.runtime.isDryRun() ? 0 : version.upgrades]);
  const core = pulumi.all(hosts.map(({ ssh }) => ssh));
  const ensemble = { core, dataFolder, restart, timeoutSeconds: readyTimeoutSeconds };
  return {
    resizes,
    handOver: new CoreHandOver("core-hand-over", ensemble, { ...opts, dependsOn: hosts.map(({ config }) => config) }),
    after(name, dependsOn) {
      const settled = new CoreSettled(`${name}-settled`, { ...ensemble, resizes }, { ...opts, dependsOn });
      return changes.apply((counts): pulumi.CustomResource => (counts.some(Boolean) ? settled : size));
    },
  };
}
