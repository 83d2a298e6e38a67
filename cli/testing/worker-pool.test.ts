import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { exec } from "../host/exec";
import { root } from "../host/paths";
import { npmBinary } from "./checks";

/** What each test file does after it has checked that it starts afresh. They run in this order. */
const files = {
  restorable: `vi.doMock("./mocked", () => ({ answer: () => 7 }));
    expect((await import("./mocked")).answer()).toBe(7);
    vi.useFakeTimers({ now: 0 });
    vi.stubGlobal("stubbed", true);
    process.env.LEFT = "yes";
    process.exitCode = 3;
    process.chdir("/");`,
  automocked: 'vi.doMock("./mocked"); expect((await import("./mocked")).answer()).toBeUndefined();',
  unmocked: 'expect((await import("./mocked")).answer()).toBe(42);',
  timer: "setInterval(() => {}, 1000);",
  server: 'require("node:net").createServer().listen(0, "127.0.0.1");',
  global: "globalThis.setTimeout = setTimeout.bind(undefined);",
  last: "",
};

const testFile = (work: string) => `import { expect, it, vi } from "vitest";
  import { state } from "./state";
  it("starts afresh", async () => {
    require("node:fs").appendFileSync("pids", process.pid + " ");
    expect([state.count++, require("./required.cjs").count++]).toEqual([0, 0]);
    expect([process.env.LEFT, process.exitCode, globalThis.stubbed]).toEqual([undefined, undefined, undefined]);
    expect(Date.now()).toBeGreaterThan(1e12);
    ${work}
  });`;

// With `maxWorkers: 1`, vitest bypasses the pool for the files of the first project. `first` takes that place.
const config = `import { BaseSequencer } from "vitest/node";
  import { reusedWorkers } from ${JSON.stringify(join(__dirname, "worker-pool.mts"))};
  class ByName extends BaseSequencer {
    sort = async (files) => files.sort((a, b) => a.moduleId.localeCompare(b.moduleId));
  }
  const project = (name, include) => ({ test: { name, include, testTimeout: 60_000, ...reusedWorkers } });
  const projects = [project("first", ["0.test.ts"]), project("rest", ["1-*.test.ts"])];
  export default { cacheDir: "cache", test: { maxWorkers: 1, sequence: { sequencer: ByName }, projects } };`;

it("starts each file afresh, in the same process unless the last file left something behind", async () => {
  const folder = mkdtempSync(join(tmpdir(), "worker-pool-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  write("vitest.config.mts", config);
  write("state.ts", "export const state = { count: 0 };");
  write("mocked.ts", "export const answer = () => 42;");
  write("required.cjs", "exports.count = 0;");
  write("0.test.ts", 'import { it } from "vitest"; it("passes", () => {});');
  for (const [index, work] of Object.values(files).entries()) write(`1-${index}.test.ts`, testFile(work));

  await exec(npmBinary("vitest"), ["run"], { cwd: folder, timeoutMs: 80_000 });

  const pids = readFileSync(join(folder, "pids"), "utf8").trim().split(" ");
  expect(pids.map((pid) => [...new Set(pids)].indexOf(pid))).toEqual([0, 0, 0, 0, 1, 2, 3]);
});
