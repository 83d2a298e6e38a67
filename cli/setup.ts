import { checkEngine, platformProblem } from "./host/computer";
import { checkArchitecture } from "./images/mesos-library";
import { baseImageStep } from "./steps/base-image";
import { dockerEngine } from "./steps/docker-engine";
import { images } from "./steps/images";
import { plugins } from "./steps/plugins";
import { pulumiToolchain } from "./steps/pulumi";
import { state } from "./steps/state";
import { runStep } from "./steps/step";
import { systemTools } from "./steps/system-tools";

/**
 * What it takes to work with stacks that are there: state, Docker, Pulumi. What is there already is left as it is.
 * @param runsMachines whether machines are to run on this computer, which not every Docker engine can do
 */
export async function setUpTools(runsMachines = false): Promise<void> {
  const problem = platformProblem(process.platform);
  if (problem) throw new Error(problem);
  await runStep(state);
  await runStep(systemTools);
  await runStep(dockerEngine);
  // Before what takes long.
  if (runsMachines) await checkEngine();
  await checkArchitecture();
  await runStep(pulumiToolchain);
  await runStep(plugins);
}

/** What machines and their services start from. */
export async function setUpImages(): Promise<void> {
  await runStep(baseImageStep);
  await runStep(images);
}

/** Everything that a stack needs on this machine to come up. */
export async function setUp(): Promise<void> {
  await setUpTools();
  await setUpImages();
}
