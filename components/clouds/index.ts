import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "@drover/lib/roots";
import * as pulumi from "@pulumi/pulumi";
import { RunError, runtime } from "@pulumi/pulumi";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import type { BuildRecord } from "../build-record";
import type { Cloud } from "../cloud";
import { hasProviderPath, providerLines } from "../project-file";
import { checkBlockVolumes } from "../storage/declared-volumes";
import { DockerCloud } from "./docker/docker";
import { MachinesCloud } from "./machines/machines";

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

function isOnPath(plugin: string, ...moreFolders: string[]): boolean {
  const folders = [...moreFolders, ...(process.env.PATH ?? "").split(":")];
  return folders.some((folder) => existsSync(join(folder, `pulumi-resource-${plugin}`)));
}

function checkProviderPath(): void {
  const file = join(projectRoot, "Pulumi.yaml");
  // Under mocks there is no engine, and no plugin is loaded.
  if (!runtime.getEngine() || !existsSync(file) || isOnPath("drover")) return;
  if (hasProviderPath(readFileSync(file, "utf8"))) return;
  throw new RunError(`Pulumi cannot find Drover's provider. Add these lines to ${file}:\n\n${providerLines}`);
}

/**
 * Checks that Pulumi can load Drover's provider and the cloud's plugin. Pulumi's own error does not say how to get them.
 * @throws RunError with the fix
 */
function checkPlugin(environment: Environment): void {
  checkProviderPath();
  const { PULUMI_HOME = "", PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: noDownloads } = process.env;
  const { plugin } = cloudFacts(environment);
  if (!plugin || noDownloads !== "true") return;
  const { name, version } = plugin;
  if (isOnPath(name, join(PULUMI_HOME, "plugins", `resource-${name}-v${version}`))) return;
  throw new RunError(
    `the Pulumi plugin ${name} ${version} is missing. To install it, run: drover setup --for ${environment.name}`,
  );
}
