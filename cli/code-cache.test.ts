import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

function program(cacheName = "main.cache") {
  const folder = mkdtempSync(join(tmpdir(), "drover-code-cache-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, cache] = [join(folder, "main.cjs"), join(folder, cacheName)];
  const write = (body: string) => {
    writeFileSync(`${file}.new`, `exports.main = () => { ${body} };`);
    renameSync(`${file}.new`, file);
  };
  const script = "require(process.argv[1]).requireCached(process.argv[2], process.argv[3]).main()";
  const args = ["-e", script, join(__dirname, "code-cache.cjs"), file, cache];
  const run = () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    return `${status} ${stdout}${stderr}`.trim();
  };
  return { cache, write, run };
}

it("reuses the cache, but never for other code of the same length", () => {
  const { cache, write, run } = program();
  write('console.log("one", require("node:path").relative(__dirname, __filename))');
  expect(run()).toBe("0 one main.cjs");
  const { ino } = statSync(cache);
  expect(run()).toBe("0 one main.cjs");
  expect(statSync(cache).ino).toBe(ino);
  write('console.log("two", require("node:path").relative(__dirname, __filename))');
  expect(run()).toBe("0 two main.cjs");
});

it("replaces a truncated cache", () => {
  const { cache, write, run } = program();
  write('console.log("one")');
  run();
  writeFileSync(cache, readFileSync(cache).subarray(0, 200));
  expect(run()).toBe("0 one");
  expect(statSync(cache).size).toBeGreaterThan(200);
});

it("runs where the cache cannot be written", () => {
  const { write, run } = program("missing/main.cache");
  write('console.log("one")');
  expect(run()).toBe("0 one");
});

it("keeps no cache of a failed run", () => {
  const { cache, write, run } = program();
  write("process.exitCode = 2");
  expect([run(), existsSync(cache)]).toEqual(["2", false]);
});
