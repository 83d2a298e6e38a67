import type { Command } from "commander";
import { shellWord } from "../../operations/ssh/shell";
import { binDir, shellDir } from "../host/paths";
import { pulumiEnv } from "../pulumi/pulumi-env";

export function addEnv(drover: Command): void {
  drover
    .command("env")
    .description(
      "Print shell commands that put `drover` and `pulumi` on PATH and point Pulumi at this project's state.",
    )
    .addHelpText("after", '\nExample:\n  $ eval "$(drover env)"')
    .action(env);
}

function env(): void {
  const lines = Object.entries(pulumiEnv()).map(([name, value]) => `export ${name}=${shellWord(value)}`);
  process.stdout.write(`${[...lines, `export PATH=${shellWord(`${shellDir}:${binDir}`)}:"$PATH"`].join("\n")}\n`);
}
