import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, afterEach, type RunnerTask } from "vitest";
import { configFile } from "../../../cli/pulumi/stack";
import { run } from "./cli";
import { stack } from "./environment";
import { resetCluster, unfinishedMarker } from "./shared-cluster";

// Vitest runs this before each file of the long tier. A failed file may leave machines off, packets dropped or apps
// running, so the next one gets a new cluster.

const hasPassed = (task: RunnerTask): boolean =>
  task.type === "suite" ? task.tasks.every(hasPassed) : task.result?.state === "pass";

/** The environments that a file has created besides the shared one. */
const ownStacks = (): string[] =>
  readdirSync(dirname(configFile(stack))).flatMap((file) => /^Pulumi\.(selftest-.+)\.yaml$/.exec(file)?.[1] ?? []);

if (existsSync(unfinishedMarker)) await resetCluster();
writeFileSync(unfinishedMarker, "");

// The cluster's logs are deleted with it.
afterEach(async ({ task }) => {
  if (task.result?.state !== "fail") return;
  for (const name of [stack, ...ownStacks()]) {
    const { code, stdout, output } = await run("./drover", ["diagnose", name]);
    console.log(code === 0 ? `diagnostics of ${name}: ${stdout.trim()}` : `no diagnostics of ${name}: ${output}`);
  }
});

// It runs after the file's own hooks, and not at all if one of them fails.
// biome-ignore lint/correctness/noEmptyPattern: vitest requires a destructured first parameter
afterAll(({}, file) => {
  if (file.tasks.every(hasPassed)) rmSync(unfinishedMarker, { force: true });
});
