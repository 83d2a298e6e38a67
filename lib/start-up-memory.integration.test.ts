import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { nodeBinary } from "../cli/images/node-binary";

it.each([
  ["collects an idle service's garbage", { heapMb: 10, cpuSeconds: 0.5 }, "collected"],
  ["does not pause a service with a large heap", { heapMb: 100, cpuSeconds: 0.5 }, "kept"],
  ["does not pause a service on a slow machine", { heapMb: 10, cpuSeconds: 10 }, "kept"],
])("%s", async (_, { heapMb, cpuSeconds }, expected) => {
  const program = `require("node:v8").getHeapStatistics = () => ({ used_heap_size: ${heapMb}e6 });
    process.cpuUsage = () => ({ user: ${cpuSeconds}e6 });
    const { releaseStartUpMemory } = require(process.argv[1]);
    const garbage = new WeakRef({});
    globalThis.setTimeout = (callback) => setImmediate(callback);
    releaseStartUpMemory();
    setImmediate(() => console.log(garbage.deref() ? "kept" : "collected"));`;
  // With these sizes, V8 starts no collection by itself.
  const heap = ["--min-semi-space-size=64", "--max-semi-space-size=64", "--initial-old-space-size=256"];
  const args = [...heap, "--require", "tsx/cjs", "-e", program, join(__dirname, "start-up-memory.ts")];
  // The images' Node.js, because version 20 ignores the options of `gc`.
  const node = await nodeBinary.fetch(() => {});
  expect(execFileSync(node, args, { encoding: "utf8" }).trim()).toBe(expected);
});
