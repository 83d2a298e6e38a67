import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { SshTarget } from "../ssh/connection";
import { shellCommand } from "../ssh/shell";
import { machineTimeout } from "../ssh/timeouts";
import { type SavedState, savedStateSchema } from "./contents";
import { runScript, streamScript } from "./machine-access";
import { backupContainer, stateCopyFolder } from "./service";

/** Backup services of earlier releases read this name too. */
const file = `${stateCopyFolder}/state-2.json`;
const timeoutMs = 120_000;

const inContainer = (script: string, ...options: string[]): string =>
  shellCommand(["docker", "exec", ...options, backupContainer, "sh", "-euc", script]);

/**
 * Gives every core machine's backup service a copy of the Pulumi state.
 * @returns one message for each machine that did not get it
 */
export async function writeStateCopy(core: readonly SshTarget[], state: SavedState): Promise<string[]> {
  const data = Buffer.from(JSON.stringify(state));
  // A broken connection ends the input early, and must not replace a good copy.
  const script = `umask 077; cat > ${file}.new; [ "$(wc -c < ${file}.new)" -eq ${data.length} ]; sync ${file}.new; mv ${file}.new ${file}`;
  const results = await Promise.allSettled(
    core.map((machine) => runScript(machine, inContainer(script, "-i"), timeoutMs, Readable.from([data]))),
  );
  return results.flatMap((result) => (result.status === "rejected" ? (result.reason as Error).message : []));
}

/** The newest copy on any core machine: one that was down during an update has an older copy. */
export async function readStateCopy(core: readonly SshTarget[]): Promise<SavedState | undefined> {
  const script = `timeout ${machineTimeout(timeoutMs / 1000)} ${inContainer(`[ ! -e ${file} ] || cat ${file}`)}`;
  const results = await Promise.allSettled(
    core.map(async (machine) => {
      const json = await text(streamScript(machine, script));
      return json === "" ? undefined : savedStateSchema.parse(JSON.parse(json));
    }),
  );
  const failures = results.flatMap((result) => (result.status === "rejected" ? (result.reason as Error).message : []));
  if (failures.length === core.length) throw new Error(`cannot read the Pulumi state's copy: ${failures.join("; ")}`);
  return results
    .flatMap((result) => (result.status === "fulfilled" && result.value ? result.value : []))
    .sort((a, b) => a.savedAt.localeCompare(b.savedAt))
    .at(-1);
}
