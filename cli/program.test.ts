import type { Command } from "commander";
import { expect, it } from "vitest";
import { scripts } from "../package.json";
import { program } from "./program";

/** What `--help` prints in a terminal of 100 columns. */
function helpOf(command: Command): string {
  let text = "";
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
    getOutHelpWidth: () => 100,
  });
  command.outputHelp();
  return `\`\`\`\n${text.trim()}\n\`\`\`\n`;
}

it("docs/commands.md is the program's own help; `npx vitest run --project unit cli/program -u` writes it", async () => {
  const drover = program();
  const parts = drover.commands.map((command) => `## drover ${command.name()}\n\n${helpOf(command)}`);
  const page = `# Commands\n\nMade from the program's own help, which a test compares.\n\n${helpOf(drover)}\n${parts.join("\n")}`;
  await expect(page).toMatchFileSnapshot("../docs/commands.md");
});

it("every command shows how it is used", () => {
  const silent = program().commands.filter((command) => !/\nExamples?.*:\n {2}\$ /.test(helpOf(command)));
  expect(silent.map((command) => command.name())).toEqual([]);
});

it("every command is one of npm's scripts, too", () => {
  const names = program().commands.map((command) => command.name());
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining(names));
});
