import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseUrn, settingsType } from "../../stacks/cluster-resources";
import { withSetting } from "../../stacks/file/setting";
import type { PreviewStep } from "../cluster/slave-volumes";
import { editSettings, environmentText } from "../config/edit";
import { ExecError } from "../host/exec";
import { withTemporaryFolder } from "../host/files";
import { previewSteps } from "../pulumi/preview";
import { summarize } from "../pulumi/recovery";
import { nameOf } from "../pulumi/state";

/** Writes the number into the environment's file. */
export async function setSlaves(stack: string, slaves: number): Promise<void> {
  await editSettings(stack, [{ path: ["slaves"], value: slaves }], { check: false });
}

/** The errors in the output of a failed preview, which otherwise ends with a list of steps. */
function errorsIn(output: string): string {
  try {
    const json = output.slice(output.search(/^\{$/m), output.search(/^\}$/m) + 1);
    const { diagnostics } = JSON.parse(json) as { diagnostics: { severity: string; message: string }[] };
    return diagnostics.flatMap(({ severity, message }) => (severity === "error" ? [message.trim()] : [])).join("\n");
  } catch {
    return "";
  }
}

/** What an update would change if the environment's file had this number of slaves. The file is not touched. */
export async function previewWith(stack: string, slaves: number): Promise<PreviewStep[]> {
  return withTemporaryFolder("autoscale", async (folder) => {
    const copy = join(folder, `Pulumi.${stack}.yaml`);
    writeFileSync(copy, withSetting(stack, environmentText(stack), ["slaves"], slaves));
    const steps: PreviewStep[] = await previewSteps(stack, ["--config-file", copy]);
    // The record of a scaling must not hold the resources' inputs. The settings resource only mirrors the file.
    return steps
      .filter(({ urn }) => parseUrn(urn).type !== settingsType)
      .map(({ op, urn, diffReasons }) => ({ op, urn, diffReasons }));
  }).catch((error) => {
    const errors = error instanceof ExecError ? errorsIn(error.output) : "";
    throw errors ? new Error(`cannot autoscale ${stack}: the preview of its environment fails\n${errors}`) : error;
  });
}

/**
 * The steps that go beyond a plan. A resource that the plan creates or deletes may need any step, since an interrupted
 * update can leave it half done. One that the plan updates may change only the planned inputs.
 */
export function unplanned(steps: readonly PreviewStep[], plan: readonly PreviewStep[]): PreviewStep[] {
  return steps.filter(({ op, urn, diffReasons = [] }) => {
    const planned = plan.find((step) => step.urn === urn);
    if (planned?.op !== "update") return !planned;
    return op !== "update" || diffReasons.some((input) => !planned.diffReasons?.includes(input));
  });
}

/** The error for changes that somebody else has prepared. */
export function pendingChanges(stack: string, changes: readonly string[]): Error {
  return new Error(
    `cannot autoscale ${stack}: other changes are pending (${summarize(changes)})\n` +
      `Autoscale changes only the number of slaves, and applied nothing. Revert those changes, or apply them with: drover up ${stack}`,
  );
}

/** @throws Error that names the steps, when there are any */
export function assertNoSteps(stack: string, steps: readonly PreviewStep[]): void {
  // A replacement is three steps.
  const changes = steps.map(({ op, urn }) => `${op.includes("replace") ? "replace" : op} ${nameOf({ urn })}`);
  if (changes.length > 0) throw pendingChanges(stack, [...new Set(changes)]);
}
