import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isNode, parseDocument } from "yaml";
import type { DataName } from "../../stacks/delete-data";
import { fullKey } from "../../stacks/file/keys";
import { withTemporaryFolder } from "../host/files";

/** The text of an environment file with more names in `drover:policy.deleteData`. */
export function addDeleteData(yaml: string, names: readonly DataName[]): string {
  const document = parseDocument(yaml);
  const keys = Object.keys(document.toJS()?.config ?? {});
  const path = ["config", keys.find((key) => fullKey(key) === "drover:policy") ?? "drover:policy"];
  const node: unknown = document.getIn(path, true);
  const value: unknown = isNode(node) ? node.toJS(document) : undefined;
  // `pulumi config set` without `--path` stores a map as JSON text.
  const policy = (typeof value === "string" ? JSON.parse(value) : value) as { deleteData?: string[] } | undefined;
  const deleteData = [...new Set([...(policy?.deleteData ?? []), ...names])];
  document.setIn(path, document.createNode({ ...policy, deleteData }));
  return document.toString();
}

/**
 * Permits one Pulumi run to delete the named data. Pulumi's `--config` would save the names in the user's file, so the
 * run reads a temporary copy instead. A copy left by a killed process is never read again.
 * @param file the environment's file; its stack must exist, so that the encryption salt is already there
 * @param run receives the arguments to add to `pulumi up` or `pulumi preview`
 */
export async function withDeleteData<Result>(
  file: string,
  names: readonly DataName[],
  run: (args: readonly string[]) => Promise<Result>,
): Promise<Result> {
  if (names.length === 0) return run([]);
  return withTemporaryFolder("config", (folder) => {
    const copy = join(folder, basename(file));
    writeFileSync(copy, addDeleteData(readFileSync(file, "utf8"), names));
    return run(["--config-file", copy]);
  });
}
