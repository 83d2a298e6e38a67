import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";

// A stamp lists the inputs and outputs of a compiled file with their modification times. cli/run.cjs reads one too.

const modifiedAt = (file: string): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs;

/** Writes a file so that a concurrent reader sees either the old or the new content. */
export function writeAtomically(file: string, content: string | Uint8Array, mode = 0o644): void {
  mkdirSync(dirname(file), { recursive: true });
  const temporary = `${file}.${randomUUID()}.tmp`;
  writeFileSync(temporary, content, { mode });
  renameSync(temporary, file);
}

/** Whether no file in the stamp has changed. Paths are relative to `base`. */
export function isFresh(stamp: string, base: string): boolean {
  if (modifiedAt(stamp) === undefined) return false;
  const files = JSON.parse(readFileSync(stamp, "utf8")) as Record<string, number>;
  return Object.entries(files).every(([file, time]) => modifiedAt(resolve(base, file)) === time);
}

/**
 * Records the files of a compilation. An input that was edited while it ran is recorded as changed.
 * @param startedAt when the compilation began, in milliseconds since the epoch
 */
export function writeStamp(
  stamp: string,
  base: string,
  { inputs, outputs }: Record<"inputs" | "outputs", readonly string[]>,
  startedAt: number,
): void {
  const times: Record<string, number | undefined> = {};
  for (const file of [...inputs, ...outputs]) times[file] = modifiedAt(resolve(base, file));
  for (const file of inputs) {
    const time = times[file] ?? 0;
    if (time > startedAt && time <= Date.now() + 1) times[file] = 0;
  }
  writeAtomically(stamp, JSON.stringify(times));
}
