import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { readDefinitionFile } from "./read-file";

it("reads - from standard input", () => {
  const script = `const { file, definitions } = require("./read-file.ts").readDefinitionFile("-");
    console.log(file, definitions[0].value.id)`;
  const options = { cwd: __dirname, input: "id: web\ncmd: serve\n", encoding: "utf8" } as const;
  expect(execFileSync(process.execPath, ["--require", "tsx/cjs", "--eval", script], options)).toBe("stdin web\n");
}, 30_000);

it.each([
  ["missing.json", "missing.json: there is no such file"],
  ["https://files.test/app.json", "only files are read. Download it first"],
  [__dirname, "this is a directory"],
])("says why %s cannot be read", (path, reason) => {
  expect(() => readDefinitionFile(path)).toThrow(reason);
});
