import * as pulumi from "@pulumi/pulumi";
import type { Environment } from "../../stacks/environment";
import type { BuildRecord } from "../build-record";
import type { Cloud } from "../cloud";
import { checkBlockVolumes } from "../storage/declared-volumes";
import { DockerCloud } from "./docker/docker";
import { MachinesCloud } from "./machines/machines";
import { checkPlugin } from "./plugin";

interface CloudArgs {
  environment: Environment;
  build: BuildRecord;
  prefixes: readonly string[];
  /** The names in the state of image disks that earlier releases named after their images. */
  imageDisks: Promise<readonly string[]>;
}

interface CloudClass {
  new (name: string, args: CloudArgs, opts: pulumi.ComponentResourceOptions): Cloud;
  /** @throws ConfigurationError that lists the settings which this cloud cannot work with */
  check(environment: Environment): void;
}

/** The SDKs of the clouds are optional dependencies, so a cloud's code is loaded only when it is used. */
const clouds: Record<Environment["cloud"], () => CloudClass> = {
  docker: () => DockerCloud,
  machines: () => MachinesCloud,
  openstack: () => (require("./openstack/openstack") as typeof import("./openstack/openstack")).OpenStackCloud,
  azure: () => (require("./azure/azure") as typeof import("./azure/azure")).AzureCloud,
};

/** @throws Error when the environment's cloud cannot create the cluster */
export function checkCloud(environment: Environment): void {
  checkPlugin(environment);
  checkBlockVolumes(environment);
  clouds[environment.cloud]().check(environment);
}

/** Creates the component that provides a cluster's machines, network and volumes. */
export function createCloud(
  { environment, build, imageDisks, prefixes, opts }: CloudArgs & { opts: pulumi.ComponentResourceOptions },
  cluster: pulumi.Resource,
): Cloud {
  const [prefix = ""] = prefixes;
  // In the default cluster it is the cluster's sibling, because users pass the URNs below it to --target.
  const placed =
    prefix === ""
      ? { ...opts, aliases: undefined }
      : { parent: cluster, aliases: [{ parent: pulumi.rootStackResource }] };
  const ChosenCloud = clouds[environment.cloud]();
  return new ChosenCloud(
    `${prefix}${environment.name}-${environment.cloud}`,
    { environment, build, imageDisks, prefixes },
    placed,
  );
}
