import { join } from "node:path";
import { root, stateDir } from "../host/paths";
import { runStep } from "../steps/step";
import { linters } from "../steps/system-tools";
import { say } from "../terminal/progress";
import { runInTerminal } from "../terminal/run";
import type { Result } from "./results";
import { findScripts } from "./scripts";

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
