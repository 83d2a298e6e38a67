import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { exec } from "../host/exec";
import { root, stateDir } from "../host/paths";
import { runStep } from "../steps/step";
import { linters } from "../steps/system-tools";
import { say } from "../terminal/progress";
import { runInTerminal } from "../terminal/run";
import type { Result } from "./results";

/** The path of a command that an npm package provides. */
export const npmBinary = (name: string): string => join(root, "node_modules", ".bin", name);

/** Checks only the files that the changes since the last run affect. */
function typeCheck(config: string): string[] {
  const lastRun = join(stateDir, "types", `${config}.tsbuildinfo`);
  return [npmBinary("tsc"), "--noEmit", "-p", config, "--incremental", "--tsBuildInfoFile", lastRun];
}

/** Lints and type-checks. The commands run at once, because the compiler uses only one core. */
export async function checks(): Promise<Result> {
  await runStep(linters);
  const { shell, python } = await findScripts(root);
  const commands = {
    "format and lint": [npmBinary("biome"), "check", "--error-on-warnings", "."],
    // SC2154 reports unassigned variables, but some scripts get them from the environment or a sourced file.
    "shell scripts": ["shellcheck", "--severity=warning", "--exclude=SC2154", ...shell],
    "Python scripts": ["pyflakes3", ...python],
    types: typeCheck("tsconfig.json"),
    "types of the console's page": typeCheck("services/console/page/tsconfig.json"),
  };
  const running = Object.entries(commands).map(async ([name, [command = "", ...args]]) => {
    say(`check: ${name}`);
    return (await runInTerminal(command, args)) === 0 ? [] : [`check: ${name}`];
  });
  const failures = (await Promise.all(running)).flat();
  return { passed: running.length - failures.length, skipped: 0, failures };
}

/** The shell and Python scripts of a checkout, including new ones that git does not track yet. */
export async function findScripts(checkout: string): Promise<{ shell: string[]; python: string[] }> {
  const listed = await exec("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: checkout,
    timeoutMs: 60_000,
  });
  const files = listed
    .split("\0")
    .filter((file) => statSync(join(checkout, file), { throwIfNoEntry: false })?.isFile())
    .sort();
  const matching = (extension: string, interpreter: RegExp) =>
    files.filter((file) => file.endsWith(extension) || interpreter.test(readFileSync(join(checkout, file), "latin1")));
  return { shell: matching(".sh", /^#!.*\b(ba)?sh\b/), python: matching(".py", /^#!.*\bpython3?\b/) };
}
