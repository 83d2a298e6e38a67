import { readFileSync, readlinkSync } from "node:fs";
import { basename, resolve } from "node:path";

/** The CLI starts the language host, which starts this process. Wrappers may add a level or two. */
const maxAncestors = 4;

/** The Pulumi CLI that runs this program. */
export interface PulumiCommand {
  executable: string;
  args: readonly string[];
  /** The absolute paths that were given with a flag such as `--config-file`. */
  paths(flag: string): string[];
}

/** Pulumi does not pass its flags on, so they are read from /proc. @returns undefined if the CLI cannot be found there */
export function pulumiCommand(): PulumiCommand | undefined {
  try {
    let pid = String(process.ppid);
    for (let level = 0; level < maxAncestors; level++) {
      const [command = "", ...args] = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
      if (basename(command) === "pulumi") {
        const cwd = readlinkSync(`/proc/${pid}/cwd`);
        const words = args.flatMap((arg) => /^(--[a-z-]+)=(.*)$/s.exec(arg)?.slice(1) ?? arg);
        return {
          executable: readlinkSync(`/proc/${pid}/exe`),
          args: words,
          paths: (flag) => words.filter((_, at) => words[at - 1] === flag).map((path) => resolve(cwd, path)),
        };
      }
      pid = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? "";
    }
  } catch {
    // There is no /proc, or no further ancestor.
  }
  return undefined;
}
