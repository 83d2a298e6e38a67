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

/** Where there is no /proc, `drover` passes Pulumi's arguments in this variable, as JSON. */
const argsVariable = "DROVER_PULUMI_ARGS";

/** The variables that let a program find Pulumi's arguments on this platform. */
export function announceArgs(args: readonly string[]): Record<string, string> {
  return process.platform === "linux" ? {} : { [argsVariable]: JSON.stringify(args) };
}

function commandOf(executable: string, args: readonly string[], cwd: string): PulumiCommand {
  const words = args.flatMap((arg) => /^(--[a-z-]+)=(.*)$/s.exec(arg)?.slice(1) ?? arg);
  return {
    executable,
    args: words,
    paths: (flag) => words.filter((_, at) => words[at - 1] === flag).map((path) => resolve(cwd, path)),
  };
}

/** Pulumi does not pass its flags on, so they are read from /proc. @returns undefined if the CLI cannot be found */
export function pulumiCommand(): PulumiCommand | undefined {
  if (process.platform !== "linux") {
    const announced = process.env[argsVariable];
    return announced ? commandOf("pulumi", JSON.parse(announced) as string[], process.cwd()) : undefined;
  }
  try {
    let pid = String(process.ppid);
    for (let level = 0; level < maxAncestors; level++) {
      const [command = "", ...args] = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
      if (basename(command) === "pulumi") {
        return commandOf(readlinkSync(`/proc/${pid}/exe`), args, readlinkSync(`/proc/${pid}/cwd`));
      }
      pid = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? "";
    }
  } catch {
    // There is no /proc, or no further ancestor.
  }
  return undefined;
}
