import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { program } from "../program";
import { completionScript } from "./completion";

/** What bash offers for the last word of a line. */
function completed(...words: string[]): string[] {
  const quoted = words.map((word) => `'${word}'`).join(" ");
  const line = `COMP_WORDS=(${quoted}); COMP_CWORD=${words.length - 1}; _drover; echo "\${COMPREPLY[@]}"`;
  const script = `${completionScript(program(), "bash", "stacks")}${line}`;
  return execFileSync("bash", ["-euc", script], { encoding: "utf8" }).trim().split(" ");
}

it("completes commands, options, environments and choices in bash", () => {
  expect(completed("drover", "re")).toEqual(["restart", "remove", "replace", "restore", "recover"]);
  expect(completed("drover", "down", "--y")).toEqual(["--yes"]);
  expect(completed("drover", "status", "lo")).toEqual(["local"]);
  expect(completed("./drover", "apps", "-e", "c")).toEqual(["ci"]);
  expect(completed("drover", "completion", "z")).toEqual(["zsh"]);
});
