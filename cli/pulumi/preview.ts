import { join } from "node:path";
import { type ClusterSettings, internalPreviewVariable, settingsFileVariable } from "../../stacks/cluster-resources";
import type { PreviewStep } from "../cluster/slave-volumes";
import { readIfExists, withTemporaryFolder } from "../host/files";
import { isCheckout, root } from "../host/paths";
import { dropEncryptionSalt, pulumi, useSettings } from "./stack";
import type { State } from "./state";

const timeoutMs = 15 * 60_000;

/** The steps that an update would take, without those that change nothing. @param args more for `pulumi preview` */
export async function previewSteps(stack: string, args: readonly string[] = []): Promise<PreviewStep[]> {
  const env = { [internalPreviewVariable]: "true" };
  const json = await pulumi(["preview", "--json", "--stack", stack, ...args], { timeoutMs, env });
  const { steps = [] } = JSON.parse(json) as { steps?: PreviewStep[] };
  return steps.filter(({ op }) => op !== "same");
}

/** Pulumi previews only stacks that exist, so a new environment gets one in a temporary backend while `work` runs. */
export function withScratchStack<T>(stack: string, work: () => Promise<T>): Promise<T> {
  return withTemporaryFolder("preview", async (folder) => {
    const former = process.env.PULUMI_BACKEND_URL;
    process.env.PULUMI_BACKEND_URL = `file://${folder}`;
    try {
      dropEncryptionSalt(stack);
      await pulumi(["stack", "init", stack, "--no-select"]);
      return await work();
    } finally {
      // Pulumi has added one for the temporary stack.
      dropEncryptionSalt(stack);
      if (former === undefined) delete process.env.PULUMI_BACKEND_URL;
      else process.env.PULUMI_BACKEND_URL = former;
    }
  });
}

/** True when every `Cluster` in a program gets exactly the environment file, as in the one that `init` writes. */
export function passesOnlyConfig(program: string): boolean {
  const calls = program.split("new Cluster(").slice(1);
  return calls.length > 0 && calls.every((call) => /^[^,]+,\s*fromConfig\(\)\s*[,)]/.test(call));
}

/** Whether the project's program may pass arguments to `Cluster` in code. */
export function hasCustomProgram(): boolean {
  const program = readIfExists(join(root, "index.ts"));
  return program === undefined ? !isCheckout : !passesOnlyConfig(program);
}

/**
 * Makes `stackEnvironment` follow the arguments that the program passes to `Cluster` now. That takes a few seconds, so
 * it is skipped for a program that visibly passes only the environment file.
 * @param state undefined for a stack that does not exist
 */
export async function readProgramSettings(stack: string, state: State | undefined): Promise<void> {
  if (!hasCustomProgram()) return useSettings(stack, undefined);
  const read = () =>
    withTemporaryFolder("preview", async (folder) => {
      const file = join(folder, "settings.json");
      // The program stops once it has written the file. If it fails earlier, the update reports why.
      await pulumi(["preview", "--stack", stack], { env: { [settingsFileVariable]: file } }).catch(() => {});
      const text = readIfExists(file);
      if (text) useSettings(stack, JSON.parse(text) as ClusterSettings);
    });
  await (state ? read() : withScratchStack(stack, read));
}
