import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { examples, parseEnvironment } from "../command-line";
import { environmentIn } from "../config/environment";
import { defaultEnvironment, environments, selectEnvironment } from "../environments";
import { configFile } from "../pulumi/stack";
import { renderTable } from "../terminal/format";

export function addEnvironments(drover: Command): void {
  drover
    .command("environments")
    .description("List the environments in stacks/. An asterisk marks the default.")
    .option("--json", "print JSON")
    .addHelpText("after", examples("environments", "environments --json"))
    .action(list);
}

function cloudOf(name: string): string | null {
  try {
    return environmentIn(name, readFileSync(configFile(name), "utf8"), () => {}).cloud;
  } catch {
    // One invalid file must not hide the others.
    return null;
  }
}

function list({ json }: { json?: boolean }): void {
  const rows = environments().map((name) => ({
    name,
    cloud: cloudOf(name),
    default: name === defaultEnvironment().name,
  }));
  const lines = rows.map((row) => [`${row.name}${row.default ? " *" : ""}`, row.cloud ?? "(invalid file)"]);
  process.stdout.write(json ? `${JSON.stringify(rows, null, 2)}\n` : renderTable([["NAME", "CLOUD"], ...lines]));
}

export function addUse(drover: Command): void {
  const command = drover.command("use");
  command
    .description(
      "Select the default environment of this project, or print it. -e and DROVER_ENV override the selection. --yes, --force and --delete-data never apply to it: they require -e or DROVER_ENV.",
    )
    .argument("[name]", "an environment in stacks/", parseEnvironment)
    .option("--clear", "clear the selection, so that the default is local")
    .addHelpText("after", examples("use prod", "use", "use --clear"))
    .action((name: string | undefined, { clear }: { clear?: boolean }) => {
      if (name && clear) command.error("error: pass either an environment or --clear");
      if (name || clear) selectEnvironment(name);
      const current = defaultEnvironment();
      if (current.source === "variable") process.stderr.write("DROVER_ENV is set, and overrides the selection.\n");
      process.stdout.write(`${current.name}\n`);
    });
}
