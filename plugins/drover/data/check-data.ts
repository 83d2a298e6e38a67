import { execFile } from "node:child_process";
import { readlink } from "node:fs/promises";
import { basename } from "node:path";
import { promisify } from "node:util";
import { allowsDeleting, type DeletePermission } from "../../../stacks/delete-data";
import type { Operation } from "../server/operation";
import { declaredIn } from "../workloads/declared";
import { deletedData, type RecordedResource, refusal } from "./losses";
import type { DataPlan } from "./plan";

export interface CheckDataArgs {
  stack: string;
  /** The stack's name as the backend knows it. */
  qualifiedStack: string;
  plan: DataPlan;
  permission: DeletePermission;
}

export interface CheckDataResult {
  /** Why the update must not start; empty when it may. */
  refusal: string;
}

const exportTimeoutMs = 120_000;

/** The CLI that started this provider, which need not be on PATH. */
async function pulumiCli(): Promise<string> {
  const parent = await readlink(`/proc/${process.ppid}/exe`).catch(() => "");
  return basename(parent) === "pulumi" ? parent : "pulumi";
}

/** Pulumi tells neither programs nor providers what an update will delete, so the state is read with the CLI. */
async function recordedResources(stack: string): Promise<RecordedResource[]> {
  const args = ["stack", "export", "--stack", stack, "--non-interactive"];
  const options = { timeout: exportTimeoutMs, maxBuffer: 2 ** 30 };
  const { stdout } = await promisify(execFile)(await pulumiCli(), args, options);
  return (JSON.parse(stdout) as { deployment?: { resources?: RecordedResource[] } }).deployment?.resources ?? [];
}

/**
 * Decides whether an update may start. The program calls it before it registers any resource, also under `--target`. A
 * check at the time of deletion would come after other changes, and never for the disks that a cloud's provider deletes.
 */
export async function checkData(args: CheckDataArgs, operation?: Operation): Promise<CheckDataResult> {
  const { stack, qualifiedStack, plan, permission } = args;
  declaredIn(operation).addPlan(plan);
  const resources = await recordedResources(qualifiedStack).catch((error: Error) => error);
  if (resources instanceof Error) {
    return {
      refusal: `cannot check whether this update deletes data, so nothing was changed. The state of ${stack} is unreadable: ${resources.message}`,
    };
  }
  const refused = deletedData(resources, plan).filter(({ name }) => !allowsDeleting(permission, name));
  return { refusal: refused.length > 0 ? refusal(stack, refused) : "" };
}
