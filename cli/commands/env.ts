import { shellWord } from "@drover/lib/ssh/shell";
import type { Command } from "commander";
import { binDir, shellDir } from "../host/paths";
import { exportedVariable } from "../pulumi/backend";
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
  const variables = pulumiEnv();
  // What the user has set stays theirs; `drover` recomputes the rest for the project that it runs in.
  const ours = Object.entries(variables).filter(([name]) => name.startsWith("PULUMI_") && !process.env[name]);
  const marker = { [exportedVariable]: JSON.stringify(Object.fromEntries(ours)) };
  const lines = Object.entries({ ...variables, ...marker }).map(
    ([name, value]) => `export ${name}=${shellWord(value)}`,
  );
  process.stdout.write(`${[...lines, `export PATH=${shellWord(`${shellDir}:${binDir}`)}:"$PATH"`].join("\n")}\n`);
}
