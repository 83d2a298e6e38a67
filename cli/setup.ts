import { cloudFacts } from "../stacks/clouds";
import type { Environment } from "../stacks/environment";
import { resolveDeclaredImages } from "./compose/declared";
import { raiseInotifyLimit } from "./host/inotify";
import { checkArchitecture, checkEngine, checkPlatform } from "./host/platform";
import { checkEngineDisk } from "./host/preflight";
import { checkCloudSdk, cloudPlugin } from "./steps/cloud-plugin";
import { dockerEngine } from "./steps/docker-engine";
import { baseImageStep, imagesStep, recordImages } from "./steps/images";
import { kernelDevices } from "./steps/kernel-devices";
import { plugins } from "./steps/plugins";
import { pulumiToolchain } from "./steps/pulumi";
import { state } from "./steps/state";
import { runStep } from "./steps/step";
import { systemTools } from "./steps/system-tools";

// Every function here installs only what is missing.

async function setUpHost(): Promise<void> {
  checkPlatform();
  await runStep(state);
  await runStep(systemTools);
}

/** Sets up the state folder, the Pulumi CLI and its plugins. This needs no Docker. */
export async function setUpPulumi(): Promise<void> {
  await setUpHost();
  await runStep(pulumiToolchain);
  await runStep(plugins);
}

/** Sets up a Docker engine, local or remote. */
export async function setUpDocker(): Promise<void> {
  await setUpHost();
  await runStep(dockerEngine);
}

/**
 * Sets up Docker and Pulumi.
 * @param runsMachines whether machines run on this host, which not every Docker engine supports
 */
export async function setUpTools(runsMachines = false): Promise<void> {
  checkPlatform(runsMachines);
  await setUpDocker();
  // An unsuitable engine is reported before the slow steps.
  if (runsMachines) await checkEngine().then(checkArchitecture);
  await setUpPulumi();
}

/** Sets up the host's kernel, which the machines of a cluster on Docker share. */
export async function setUpKernel({ core, slaves }: Environment): Promise<void> {
  await runStep(kernelDevices);
  await raiseInotifyLimit(core.length + slaves.length);
}

async function setUpCloud(environment: Environment): Promise<void> {
  checkCloudSdk(environment);
  const plugin = cloudPlugin(environment);
  if (plugin) await runStep(plugin);
}

/** Sets up the images that an environment uses, and its cloud's plugin. Without an environment it builds all images. */
export async function setUpImages(environment?: Environment): Promise<void> {
  if (environment) await setUpCloud(environment);
  await checkEngineDisk();
  await runStep(await imagesStep(environment));
  if (environment) await resolveDeclaredImages(environment);
  await checkEngineDisk();
}

/** Sets up what a preview needs. It builds no image, and uses Docker only if the machines run on it. */
export async function setUpPreview(environment: Environment): Promise<void> {
  const runsMachines = cloudFacts(environment).isSingleHost === true;
  checkPlatform(runsMachines);
  await (runsMachines ? setUpTools() : setUpPulumi());
  await setUpCloud(environment);
  await recordImages(environment);
}

/** Sets up everything that a cluster on Docker needs. */
export async function setUp(): Promise<void> {
  checkPlatform(true);
  await setUpDocker();
  await checkArchitecture();
  await setUpPulumi();
  await runStep(baseImageStep);
  await setUpImages();
}
