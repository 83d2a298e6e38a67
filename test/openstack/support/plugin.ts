import { beforeEach } from "vitest";
import { cloudPlugin, pluginBinary } from "../../../cli/steps/cloud-plugin";
import { runStep } from "../../../cli/steps/step";
import { cloudFacts } from "../../../stacks/clouds";
import type { Environment } from "../../../stacks/environment";

/** Installs Pulumi's OpenStack plugin, or skips the suite's tests if it cannot be downloaded. @returns its path */
export async function pluginOrSkip(environment: Environment): Promise<string | undefined> {
  const [step, { plugin }] = [cloudPlugin(environment), cloudFacts(environment)];
  if (!step || !plugin) throw new Error("OpenStack names no plugin");
  const problem = await runStep(step).catch((error: Error) => error.message);
  if (!problem) return pluginBinary(plugin);
  console.warn(`Tests are skipped, because there is no ${pluginBinary(plugin)}. ${problem}`);
  beforeEach(({ skip }) => skip("Pulumi's plugin cannot be downloaded"));
  return undefined;
}
