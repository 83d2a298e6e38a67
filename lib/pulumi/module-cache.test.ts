import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";

let root: string;
const write = (file: string, text: string) => writeFileSync(join(root, file), text);
const cacheFile = () => join(root, "node_modules", ".cache", "drover", "test");

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "drover-module-cache-")));
  write("main.ts", 'import { word } from "./word";\nexport const text: string = word + require("./number.json");');
  write("word.js", '#!/usr/bin/env node\nexports.word = "one";');
  write("number.json", "1");
});
afterEach(() => rmSync(root, { recursive: true }));

function run(expression = "main.text"): string {
  const program = `const save = require(${JSON.stringify(join(__dirname, "module-cache.ts"))}).cacheModules(process.argv[1], "test");
    const main = require(process.argv[1] + "/main");
    Promise.resolve(${expression}).then(console.log).then(save);`;
  return execFileSync(process.execPath, ["--require", "tsx/cjs", "-e", program, root], { encoding: "utf8" }).trim();
}

it("writes the cache once, and runs the same modules from it", () => {
  expect(run()).toBe("one1");
  const written = statSync(cacheFile()).ino;
  expect(run()).toBe("one1");
  expect(statSync(cacheFile()).ino).toBe(written);
});

it("notices a file that was edited without a change of its size, or moved", () => {
  run();
  write("word.js", '#!/usr/bin/env node\nexports.word = "two";');
  expect(run()).toBe("two1");
  rmSync(join(root, "word.js"));
  mkdirSync(join(root, "word"));
  write("word/index.ts", 'export const word = "three";');
  expect(run()).toBe("three1");
});

it("keeps `import()` and the line numbers of TypeScript working in cached modules", () => {
  write("word.js", 'exports.word = async () => typeof (await import("node:os")).EOL;');
  write("main.ts", 'export { word } from "./word";\n\nexport const stack = new Error().stack;');
  const both = "main.word().then((word) => word + main.stack)";
  expect([run(both), run(both)]).toEqual(Array(2).fill(expect.stringMatching(/^stringError\n.*main\.ts:3:/)));
});

it("ignores a damaged cache", () => {
  run();
  writeFileSync(cacheFile(), "damaged");
  expect(run()).toBe("one1");
});
