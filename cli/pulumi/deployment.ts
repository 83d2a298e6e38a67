import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ExecError } from "../host/exec";
import { withTemporaryFolder } from "../host/files";
import { projectName } from "./backend";
import { type ExportOptions, hasCheckpoint, readCheckpoint } from "./checkpoint";
import { pulumi } from "./stack";
import { resourcesIn, type State } from "./state";

/** By default the result holds secrets in plain text: never write it to a file. */
export async function exportState(stack: string, { encrypted, backend }: ExportOptions = {}): Promise<State> {
  const args = ["stack", "export", ...(encrypted ? [] : ["--show-secrets"]), "-s", stack];
  return (await readCheckpoint(stack, { encrypted, backend })) ?? JSON.parse(await pulumi(args, { backend }));
}

/** Undefined when the stack does not exist. */
export async function tryExportState(stack: string, options?: ExportOptions): Promise<State | undefined> {
  if (hasCheckpoint(stack, options?.backend) === false) return undefined;
  try {
    return await exportState(stack, options);
  } catch (error) {
    if (error instanceof ExecError && error.output.includes("no stack named")) return undefined;
    throw error;
  }
}

export async function importState(stack: string, state: State, backend?: string): Promise<void> {
  await pulumi(["stack", "import", "-s", stack], { input: JSON.stringify(state), backend });
}

/** Creates a stack to import into. Pulumi runs in a scratch project, because it would write a salt into stacks/. */
export async function createEmptyStack(stack: string, backend?: string): Promise<void> {
  await withTemporaryFolder("stack", async (cwd) => {
    writeFileSync(join(cwd, "Pulumi.yaml"), JSON.stringify({ name: projectName(), runtime: "nodejs" }));
    const args = ["stack", "init", stack, "--no-select", "--secrets-provider=passphrase"];
    await pulumi(args, { cwd, backend, env: { PULUMI_CONFIG_PASSPHRASE: "unused" } });
  });
}

/** Whether an update has created, changed or deleted anything real since a state was read. True if that is unknown. */
export async function hasChangedSince(stack: string, before: State): Promise<boolean> {
  const real = (state: State) =>
    resourcesIn(state)
      .filter(({ custom, type }) => custom && !type.startsWith("pulumi:providers:"))
      .map(({ urn, id, modified, pendingReplacement = false }) => [urn, id, modified, pendingReplacement].join(" "))
      .sort()
      .join("\n");
  const after = await exportState(stack, { encrypted: true }).catch(() => undefined);
  return !after || Boolean(after.deployment?.pending_operations?.length) || real(after) !== real(before);
}
