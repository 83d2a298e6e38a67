import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { retry } from "@drover/lib/poll";
import { knownHosts } from "../../components/machines/ssh-options";
import { readIfExists, replaceFile } from "../host/files";
import { root, stateDir } from "../host/paths";
import { say } from "../terminal/progress";
import {
  currentBackend,
  displayUrl,
  ensureProjectId,
  isBackendShared,
  projectId,
  projectIdKey,
  projectName,
} from "./backend";
import { createEmptyStack, importState, tryExportState } from "./deployment";
import { pulumi } from "./stack";
import { resourcesIn } from "./state";

// Everyone who operates a cluster needs its pinned host keys and its unfinished operations. Pulumi deletes whatever the
// program does not declare, and only Pulumi Cloud has stack tags. So on a shared backend these records are the outputs
// of a companion stack, and the files in the state directory are a working copy.

export type Records = Record<string, string>;

export const companionSuffix = ".drover-records";

const hostKeyPrefix = "host-key:";

/** The files of unfinished operations. */
export const operationFiles = (stack: string): Record<"replace" | "autoscale" | "recover", string> => ({
  replace: join(stateDir, `replace-${stack}.json`),
  autoscale: join(stateDir, `autoscale-${stack}`),
  recover: join(stateDir, `recover-${stack}.json`),
});

const hostKeysFile = (stack: string): string => join(root, knownHosts(stack));

/** The working copy as of the last synchronization. */
const baseFile = (stack: string): string => join(stateDir, `records-${stack}.json`);

function readLocal(stack: string): Records {
  const records: Records = {};
  for (const [key, file] of Object.entries(operationFiles(stack))) {
    const text = readIfExists(file);
    if (text) records[key] = text;
  }
  for (const line of readIfExists(hostKeysFile(stack))?.match(/^[^#\s].*$/gm) ?? []) {
    const key = `${hostKeyPrefix}${line.split(/\s/)[0]}`;
    records[key] = `${records[key] ?? ""}${line}\n`;
  }
  return records;
}

const isHostKey = ([key]: [string, string]): boolean => key.startsWith(hostKeyPrefix);

/** Writes only what differs, because a running update may append host keys at any time. */
function writeLocal(stack: string, before: Records, after: Records): void {
  for (const [key, file] of Object.entries(operationFiles(stack))) {
    if (before[key] !== after[key]) replaceFile(file, after[key]);
  }
  const hostKeys = (records: Records) => Object.fromEntries(Object.entries(records).filter(isHostKey));
  if (isDeepStrictEqual(hostKeys(before), hostKeys(after))) return;
  replaceFile(hostKeysFile(stack), Object.values(hostKeys(after)).join(""));
}

function readBase(stack: string): Records {
  const { backend, records = {} } = JSON.parse(readIfExists(baseFile(stack)) ?? "{}") as {
    backend?: string;
    records?: Records;
  };
  if (backend !== displayUrl(currentBackend().url)) return {};
  // A deleted file is a lost working copy, not a request to trust new keys.
  const isKept = (entry: [string, string]) => !isHostKey(entry) || existsSync(hostKeysFile(stack));
  return Object.fromEntries(Object.entries(records).filter(isKept));
}

/** A three-way merge. When both sides changed a record the shared one wins, so the first pin of a host key stays. */
export function mergeRecords(base: Records, local: Records, shared: Records): Records {
  const entries = Object.keys({ ...shared, ...local }).flatMap((key) => {
    const value = shared[key] === base[key] ? local[key] : shared[key];
    return value === undefined ? [] : [[key, value] as const];
  });
  return Object.fromEntries(entries);
}

/** A stack of this name belongs to another project that uses the same backend. */
class ForeignStackError extends Error {}

async function synchronize(stack: string, claim: boolean): Promise<void> {
  const [project, name] = [projectName(), `${stack}${companionSuffix}`];
  const state = await tryExportState(name, { encrypted: true });
  const shared = (resourcesIn(state ?? {})[0]?.outputs ?? {}) as Records;
  const id = projectId();
  if (shared.project && shared.project !== id) {
    throw new ForeignStackError(
      `the stack ${stack} in ${displayUrl(currentBackend().url)} belongs to another project, so nothing was changed.\nUse another environment name or backend path. If it is this project's, pull Pulumi.yaml, or add to it: ${projectIdKey}: ${shared.project}`,
    );
  }
  const local = readLocal(stack);
  const merged = { ...mergeRecords(readBase(stack), local, shared), ...(claim && id && { project: id }) };
  writeLocal(stack, local, merged);
  if (!isDeepStrictEqual(merged, shared)) {
    if (!state) await createEmptyStack(name);
    const type = "pulumi:pulumi:Stack";
    const resources = [{ urn: `urn:pulumi:${name}::${project}::${type}::${project}-${name}`, type, outputs: merged }];
    await importState(name, { version: 3, deployment: { manifest: { time: new Date().toISOString() }, resources } });
  }
  // Without the records of a later version, which would otherwise count as deleted here.
  const known = Object.entries(merged).filter((entry) => isHostKey(entry) || entry[0] in operationFiles(stack));
  const base = { backend: displayUrl(currentBackend().url), records: Object.fromEntries(known) };
  replaceFile(baseFile(stack), JSON.stringify(base));
}

/**
 * Exchanges host keys and unfinished operations with a shared backend. Does nothing on the local one.
 * @param claim records this project as the stack's owner
 * @throws Error when another project owns the stack
 */
export async function syncRecords(stack: string, { claim = false } = {}): Promise<void> {
  if (!isBackendShared()) return;
  if (claim) ensureProjectId();
  const retryIf = (error: unknown) => /currently locked|already exists/.test(String(error));
  await retry(() => synchronize(stack, claim), { timeoutMs: 20_000, intervalMs: 1_000, retryIf });
}

/** For callers that must work without write access to the backend, or that are already reporting another result. */
export function trySyncRecords(stack: string): Promise<void> {
  return syncRecords(stack).catch((error: Error) => {
    if (error instanceof ForeignStackError) throw error;
    say(`${stack}: warning: host keys and unfinished operations were not synchronized: ${error.message}`);
  });
}

/** True when the working copy has changes that a shared backend lacks. */
export function hasUnsharedRecords(stack: string): boolean {
  return isBackendShared() && !isDeepStrictEqual(readLocal(stack), readBase(stack));
}

/** Deletes the records of a destroyed cluster, here and in the backend. */
export async function deleteRecords(stack: string): Promise<void> {
  const name = `${stack}${companionSuffix}`;
  if (isBackendShared() && (await tryExportState(name, { encrypted: true }))) {
    await pulumi(["stack", "rm", "--yes", "--preserve-config", name]);
  }
  const files = [...Object.values(operationFiles(stack)), hostKeysFile(stack), baseFile(stack)];
  for (const file of files) rmSync(file, { force: true });
}
