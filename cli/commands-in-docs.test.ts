import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { scripts } from "../package.json";
import { readArgs } from "./init/questions";
import { program } from "./program";

const { commands } = program();

/** The `drover …` and `npm run …` commands in a page, up to the first shell operator. */
function commandsIn(page: string): string[] {
  const text = readFileSync(page, "utf8").replace(/<[\w -]+>|…/g, "some");
  const found = text.matchAll(/(?:^|`|\(|&& |\$ )(?:\.\/|npx )?((?:drover|npm run) [^`#|&;>)\n]+)/gm);
  return [...found].map(([, line = ""]) => line.trim());
}

/** Checks only the command and its flags, because arguments name the reader's own environments and apps. */
function isKnown(line: string): boolean {
  const [name = "", ...words] = line.replace(/^(drover|npm run( -s)?) /, "").split(/ +/);
  if (name === "some") return true;
  const command = commands.find((each) => each.name() === name);
  const byNpm = line.startsWith("npm");
  if (!command) return byNpm && name in scripts;
  // Flags before `--` are npm's own.
  if (byNpm && words.length > 0 && words.shift() !== "--") return false;
  if (name === "init") return words.length === 0 || words[0] === "--ci" || Boolean(readArgs(words));
  const target = command.commands.find((each) => each.name() === words[0]) ?? command;
  for (const option of target.options) option.argParser((text) => text);
  return target.parseOptions(words).unknown.every((word) => word === "--help");
}

it("every command and flag in the README, the changelog, docs/ and apps/ exists", () => {
  expect(["drover dwon", "drover down --yess", "npm run down --yes"].filter(isKnown)).toEqual([]);
  const pages = ["docs", "apps"]
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: "utf8" }).map((file) => `${folder}/${file}`))
    .filter((file) => file.endsWith(".md"));
  const lines = ["README.md", "CHANGELOG.md", ...pages].flatMap(commandsIn);
  expect(lines.length).toBeGreaterThan(100);
  expect(lines.filter((line) => !isKnown(line))).toEqual([]);
});
