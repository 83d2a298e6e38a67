import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, realpathSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { compile, type Target } from "./compile";

function program(files: Record<string, string>, isStandalone = false) {
  const base = realpathSync(mkdtempSync(join(tmpdir(), "drover-compile-")));
  onTestFinished(() => rmSync(base, { recursive: true }));
  let edits = 0;
  const write = (name: string, text: string) => {
    writeFileSync(join(base, name), text);
    // Distinct times in the past, whatever the file system's resolution.
    edits++;
    utimesSync(join(base, name), edits, edits);
  };
  for (const [name, text] of Object.entries({ "package-lock.json": '{"packages":{}}', ...files })) write(name, text);
  const target: Target = { entry: join(base, "main.ts"), output: join(base, "dist", "main"), base, isStandalone };
  const run = async () => execFileSync(process.execPath, [(await compile(target)).code], { encoding: "utf8" });
  return { target, write, run };
}

it("recompiles after an imported file changes, and not otherwise", async () => {
  const { target, write, run } = program({
    "main.ts": 'import { word } from "./word"; console.log(word);',
    "word.ts": 'export const word = "one";',
  });
  expect(await run()).toBe("one\n");
  const inode = async () => statSync((await compile(target)).code).ino;
  expect(await inode()).toBe(await inode());
  write("word.ts", 'export const word = "two";');
  expect(await run()).toBe("two\n");
  rmSync(`${target.output}.cjs`);
  expect(await run()).toBe("two\n");
});

it("loads a module at its first use, but imports for side effects at once", async () => {
  const { run } = program({
    "main.ts": 'import { start } from "./start"; start();',
    "start.ts": `import { missing } from "not-installed"; import * as late from "./late"; import "./effect";
      export const never = () => missing;
      export function start() { console.log("start"); console.log(Object.keys(late).join(), late.value); }`,
    "late.ts": 'console.log("late"); export const value = 1;',
    "effect.ts": 'console.log("effect");',
  });
  expect(await run()).toBe("effect\nstart\nlate\nvalue 1\n");
});

it("produces the same bytes in every folder", async () => {
  const files = { "main.ts": 'import { a } from "./a"; console.log(a());', "a.ts": "export const a = () => 1;" };
  const code = async () => readFileSync((await compile(program(files, true).target)).code, "utf8");
  expect(await code()).toBe(await code());
});
