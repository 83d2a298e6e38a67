import { existsSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { registryPushLogin } from "@drover/lib/access";
import type { Command } from "commander";
import { openRegistryProxy } from "../../operations/registry/local-proxy";
import { pushImage } from "../../operations/registry/push-image";
import { awaitApp } from "../../operations/workloads/await-app";
import { appRegistry } from "../../templates/cloud-init/app-registry";
import { awaitAddress } from "../apps/await-address";
import { type Cluster, withCluster } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { exec } from "../host/exec";
import { buildFolder, buildImages } from "../images/build";
import { appImage } from "../images/catalogue";
import { say } from "../terminal/progress";

/** The registry's address inside the cluster. */
const registry = `${appRegistry.host}:${appRegistry.port}`;

const buildTimeoutMs = 60 * 60_000;
const registryLimitSeconds = 60;

export function addPush(drover: Command): void {
  drover
    .command("push")
    .description("Push an image to the cluster's registry, and print its name and digest for use in a definition.")
    .argument("<image>", "a local Docker image, or a folder with a Dockerfile to build")
    .addOption(environmentOption())
    .addHelpText("after", examples("push ./web", "push web:2 -e ci"))
    .action(exitsWith(push));
}

const isFolder = (path: string) => existsSync(path) && statSync(path).isDirectory();

/** Builds a folder. @returns the image's name in the cluster */
async function build(path: string): Promise<string> {
  const folder = resolve(path);
  if (!existsSync(join(folder, "Dockerfile"))) throw new Error(`${folder} has no Dockerfile`);
  const name = `${registry}/${basename(folder)}`;
  say(`building ${folder}`);
  const spec = appImage(basename(folder));
  if (spec.folder === folder) {
    const { [spec.name]: built = "" } = await buildImages([spec], say);
    await exec("docker", ["tag", built, name], { timeoutMs: 10_000 });
    return name;
  }
  await buildFolder(folder, name, { timeoutMs: buildTimeoutMs, onLine: (line) => process.stderr.write(`${line}\n`) });
  return name;
}

/** The registry's public URL, once it is healthy. */
async function registryAddress(cluster: Cluster): Promise<string> {
  const found = await cluster.marathon.tryFindApp("/docker", ["apps.lastTaskFailure"]);
  if (!found) {
    throw new Error(
      `${cluster.name} has no registry: drover:appRegistry in stacks/Pulumi.${cluster.name}.yaml enables it`,
    );
  }
  const wait = { before: found.lastTaskFailure, timeoutSeconds: registryLimitSeconds };
  return (await awaitAddress(cluster, await awaitApp(cluster, found.id, wait, say))) ?? "";
}

function push(path: string, { environment }: { environment: string }): Promise<number> {
  return withCluster(environment, async (cluster) => {
    const address = await registryAddress(cluster);
    const image = isFolder(path) ? await build(path) : path;
    const { frontDoorAddress, caCertificate } = cluster.outputs;
    const proxy = await openRegistryProxy(address, { address: frontDoorAddress, caCertificate });
    try {
      say(`${image}: pushing`);
      const target = { registry: proxy.address, ...registryPushLogin(cluster.outputs.credentials) };
      const name = await pushImage(image, target, (line) => say(`${image}: ${line}`));
      process.stdout.write(`${registry}/${name}\n`);
    } finally {
      proxy.close();
    }
    return 0;
  });
}
