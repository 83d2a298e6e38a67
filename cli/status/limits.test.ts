import type { SlaveUsage, TaskUsage } from "@drover/lib/mesos/usage";
import { expect, it } from "vitest";
import { unlimitedFinding } from "./limits";

const task = (name: string, used: number | undefined, limit: number | undefined, disks: TaskUsage["disks"] = []) =>
  ({ name, slave: "slave-000", memoryMb: { used, requested: 32, limit }, disks }) as TaskUsage;

const slave = (tasks: TaskUsage[], error?: string) => ({ name: "slave-001", tasks, error }) as SlaveUsage;

it("names each task that limits would kill, with what it exceeds", () => {
  const disks = [
    { usedMb: 11, limitMb: 10 },
    { volume: "data", usedMb: 200, limitMb: 100 },
  ];
  const tasks = [task("hog", 219.5, 32), task("db", 32, 32, disks), task("unlimited", 999, undefined)];
  expect(unlimitedFinding([slave(tasks)])).toMatchObject({
    ok: true,
    isWarning: true,
    text:
      "off; they would kill hog on slave-000 (220 of 32 MB of memory), db on slave-000 (11 of 10 MB of disk, " +
      "200 of 100 MB in the volume data). Give these tasks more, then set drover:taskLimits.enabled to true",
  });
});

it("says which slaves it could not check", () => {
  expect(unlimitedFinding([slave([task("web", undefined, 32)], "timeout")]).text).toBe(
    "off; they would kill no running task; not checked: slave-001. To enforce them, set drover:taskLimits.enabled to true",
  );
});
