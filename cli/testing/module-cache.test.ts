import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { importKinds } from "./module-cache.mts";

it("gives a module another key when a file that it imports becomes a folder", () => {
  const folder = mkdtempSync(join(tmpdir(), "module-cache-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const importer = { id: join(folder, "main.ts"), sourceCode: 'import { a } from "./a";' };
  writeFileSync(join(folder, "a.ts"), "");
  const before = importKinds(importer);
  mkdirSync(join(folder, "a"));
  renameSync(join(folder, "a.ts"), join(folder, "a", "index.ts"));
  expect(importKinds(importer)).not.toBe(before);
});
