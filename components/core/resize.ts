import * as pulumi from "@pulumi/pulumi";
import { CoreHandOver, CoreSettled, CoreSize, CoreVersion } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { Cloud } from "../cloud";
import { imageOf } from "../images";
import type { LocalSetUp } from "../local-setup";
import type { CoreHost } from "../machines/core-host";
import { dataFolder } from "./ports";

/** What refuses a change of `drover:core` that is not safe. */
export function coreSize({ core }: Environment, cloud: Cloud, opts: pulumi.CustomResourceOptions): CoreSize {
  const members = core.map(({ hostname, id, address }) => ({ hostname, id, address }));
  return new CoreSize("core-size", { members, fixedBy: cloud.coreFixedBy }, opts);
}

/** What knows whether ZooKeeper or the masters have had another image. */
export function coreVersion(
  environment: Environment,
  local: LocalSetUp,
  opts: pulumi.CustomResourceOptions,
): CoreVersion {
  const images = (["zookeeper", "mesos"] as const).map((name) => imageOf(name, environment, local));
  return new CoreVersion("core-version", { images }, opts);
}

/** The order in which a cluster gets more core machines or fewer (docs/design/updates.md), or another version. */
export interface Resize {
  /** How often that has happened. */
  resizes: pulumi.Output<number>;
  /** What ZooKeeper and the masters wait for. */
  handOver: CoreHandOver;
  /** What to depend on to come after these, and find a healthy core. Before the first such change nothing waits. */
  after(name: string, resources: pulumi.Resource[]): pulumi.Output<pulumi.CustomResource>;
}

/** Makes the hand-over, and gives the order around it. */
export function planResize(
  { restart, readyTimeoutSeconds }: Environment,
  { size, version }: { size: CoreSize; version: CoreVersion },
  hosts: readonly CoreHost[],
  opts: pulumi.CustomResourceOptions,
): Resize {
  const { resizes } = size;
  // A preview knows no output of what changes, and would show every slave as made again.
  const changes = pulumi.all([resizes, pulumi.runtime.isDryRun() ? 0 : version.upgrades]);
  const core = pulumi.all(hosts.map(({ ssh }) => ssh));
  const ensemble = { core, dataFolder, restart, timeoutSeconds: readyTimeoutSeconds };
  return {
    resizes,
    handOver: new CoreHandOver("core-hand-over", ensemble, { ...opts, dependsOn: hosts.map(({ ready }) => ready) }),
    after(name, dependsOn) {
      const settled = new CoreSettled(`${name}-settled`, { ...ensemble, resizes }, { ...opts, dependsOn });
      return changes.apply((counts): pulumi.CustomResource => (counts.some(Boolean) ? settled : size));
    },
  };
}
