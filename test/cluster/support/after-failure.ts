import { existsSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, type RunnerTask } from "vitest";
import { resetCluster, unfinishedMarker } from "./shared-cluster";

// Vitest runs this before each file of the long tier. A failed file may leave machines off, packets dropped or apps
// running, so the next one gets a new cluster.

const hasPassed = (task: RunnerTask): boolean =>
  task.type === "suite" ? task.tasks.every(hasPassed) : task.result?.state === "pass";

if (existsSync(unfinishedMarker)) await resetCluster();
writeFileSync(unfinishedMarker, "");

// It runs after the file's own hooks, and not at all if one of them fails.
// biome-ignore lint/correctness/noEmptyPattern: vitest requires a destructured first parameter
afterAll(({}, file) => {
  if (file.tasks.every(hasPassed)) rmSync(unfinishedMarker, { force: true });
});
