import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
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

it("includes the named packages with their dependencies and licences, and leaves out the others", async () => {
  const names = ["named", "inner", "other"];
  const packages = Object.fromEntries(names.map((name) => [`node_modules/${name}`, { integrity: "sha512-AAAA" }]));
  const { target, write, run } = program({
    "package-lock.json": JSON.stringify({ packages }),
    "main.ts": 'import { word } from "named"; import("other").then((other) => console.log(word, other.word));',
  });
  for (const name of names) {
    mkdirSync(join(target.base, "node_modules", name), { recursive: true });
    write(`node_modules/${name}/package.json`, JSON.stringify({ name, version: "1.0.0" }));
    write(
      `node_modules/${name}/index.js`,
      `exports.word = ${name === "named" ? 'require("inner").word' : `"${name}"`};`,
    );
  }
  target.includes = ["named"];
  const { code, licences } = await compile(target);
  for (const name of ["named", "inner"]) rmSync(join(target.base, "node_modules", name), { recursive: true });
  expect(await run()).toBe("inner other\n");
  expect(readFileSync(licences, "utf8").match(/pkg:.*/g)).toEqual(["pkg:npm/inner@1.0.0", "pkg:npm/named@1.0.0"]);
  expect(readFileSync(code, "utf8")).not.toContain("import(");
});

it("produces the same bytes in every folder", async () => {
  const files = { "main.ts": 'import { a } from "./a"; console.log(a());', "a.ts": "export const a = () => 1;" };
  const code = async () => readFileSync((await compile(program(files, true).target)).code, "utf8");
  expect(await code()).toBe(await code());
});
