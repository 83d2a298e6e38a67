import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { DataName } from "../../stacks/delete-data";
import { withSetting, writtenSetting } from "../../stacks/file/setting";
import { withTemporaryFolder } from "../host/files";

/** The text of an environment file with more names in `drover:policy.deleteData`. */
export function addDeleteData(stack: string, yaml: string, names: readonly DataName[]): string {
  const key = ["policy", "deleteData"] as const;
  const listed = [writtenSetting(yaml, key) ?? []].flat();
  return withSetting(stack, yaml, key, [...new Set([...listed, ...names])]);
}

/**
 * Permits one Pulumi run to delete the named data. Pulumi's `--config` would save the names in the user's file, so the
 * run reads a temporary copy instead. A copy left by a killed process is never read again.
 * @param file the environment's file; its stack must exist, so that the encryption salt is already there
 * @param run receives the arguments to add to `pulumi up` or `pulumi preview`
 */
export async function withDeleteData<Result>(
  stack: string,
  file: string,
  names: readonly DataName[],
  run: (args: readonly string[]) => Promise<Result>,
): Promise<Result> {
  if (names.length === 0) return run([]);
  return withTemporaryFolder("config", (folder) => {
    const copy = join(folder, basename(file));
    writeFileSync(copy, addDeleteData(stack, readFileSync(file, "utf8"), names));
    return run(["--config-file", copy]);
  });
}
