import { existsSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { registryPushLogin } from "@drover/lib/access";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { inRegistry } from "../../components/apps/app-folder";
import { openRegistryProxy } from "../../operations/registry/local-proxy";
import { pushImage } from "../../operations/registry/push-image";
import { awaitApp } from "../../operations/workloads/await-app";
import type { RunningCluster } from "../cluster/cluster";
import { exec } from "../host/exec";
import { buildImages } from "../images/build";
import { buildFolder } from "../images/build-folder";
import { appImage } from "../images/catalogue";
import { say } from "../terminal/progress";
import { awaitAddress } from "./await-address";

const buildTimeoutMs = 60 * 60_000;
const registryLimitSeconds = 60;

const isFolder = (path: string) => existsSync(path) && statSync(path).isDirectory();

/** Builds a folder. @returns the image's name in the cluster */
async function build(path: string): Promise<string> {
  const folder = resolve(path);
  if (!existsSync(join(folder, "Dockerfile"))) throw new Error(`${folder} has no Dockerfile`);
  const name = inRegistry + basename(folder);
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
async function registryAddress(cluster: RunningCluster): Promise<string> {
  const found = await cluster.marathon.tryFindApp("/docker", ["apps.lastTaskFailure"]);
  if (!found) {
    throw new Error(
      `${cluster.name} has no registry: drover:appRegistry in stacks/Pulumi.${cluster.name}.yaml enables it`,
    );
  }
  const wait = { timeoutSeconds: machineTimeout(registryLimitSeconds) };
  const address = await awaitAddress(cluster, await awaitApp(cluster, found.id, wait, say), say);
  if (!address)
    throw new Error(`the registry of ${cluster.name} does not respond. For its log, run: drover logs docker`);
  return address;
}

/**
 * Pushes a local image, or builds and pushes a folder.
 * @returns its name and digest in the cluster
 */
export async function pushToRegistry(cluster: RunningCluster, path: string): Promise<string> {
  const address = await registryAddress(cluster);
  const image = isFolder(path) ? await build(path) : path;
  const { frontDoorAddress, caCertificate } = cluster.outputs;
  const proxy = await openRegistryProxy(address, { address: frontDoorAddress, caCertificate });
  try {
    say(`${image}: pushing`);
    const target = { registry: proxy.address, ...registryPushLogin(cluster.outputs.credentials) };
    return inRegistry + (await pushImage(image, target, (line) => say(`${image}: ${line}`)));
  } finally {
    proxy.close();
  }
}
