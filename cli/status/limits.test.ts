import type { SlaveUsage, TaskUsage } from "@drover/lib/mesos/usage";
import { expect, it } from "vitest";
import { limitedFinding, unlimitedFinding } from "./limits";

const task = (name: string, used: number | undefined, limit: number | undefined, disks: TaskUsage["disks"] = []) =>
  ({ name, taskIds: [name], slave: "slave-000", memoryMb: { used, requested: 32, limit }, disks }) as TaskUsage;

const slave = (tasks: TaskUsage[], error?: string) => ({ name: "slave-001", tasks, error }) as SlaveUsage;

it("names each task that limits would kill, with what it exceeds", () => {
  const disks = [
    { usedMb: 11, limitMb: 10 },
    { volume: "data", usedMb: 200, limitMb: 100 },
  ];
  const tasks = [task("hog", 219.5, 32), task("db", 32, 32, disks), task("unlimited", 999, undefined)];
  expect(unlimitedFinding([slave(tasks)], 4096)).toMatchObject({
    ok: true,
    isWarning: true,
    text:
      "off; they would kill hog on slave-000 (220 of 32 MB of memory), db on slave-000 (11 of 10 MB of disk, " +
      "200 of 100 MB in the volume data). Give these tasks more, then set drover:taskLimits.enabled to true",
  });
});

it("says which slaves it could not check", () => {
  expect(unlimitedFinding([slave([task("web", undefined, 32)], "timeout")], 4096).text).toBe(
    "off; they would kill no task that was checked; not checked: slave-001. To enforce them, set drover:taskLimits.enabled to true",
  );
});

it("checks threads, and does not pass what it could not measure", () => {
  const tasks = [
    { ...task("jvm", 1, 32), threads: 5000 },
    task("db", 1, 32, [{ limitMb: 10 }, { volume: "data", limitMb: 100 }]),
    { ...task("pod", 60, 64), taskIds: ["a", "b"], threads: 5000 },
    task("old", undefined, 32),
  ];
  expect(unlimitedFinding([slave(tasks)], 4096).text).toContain(
    "kill jvm on slave-000 (5000 of 4096 processes and threads); not checked: db on slave-000 (disk, the volume data), " +
      "pod on slave-000 (each container's share), old on slave-000 (not measured).",
  );
});

it("keeps listing the tasks that started before limits were switched on", () => {
  const later = [{ ...task("new", 1, 32), isLimited: true }, task("unmeasured", undefined, 32)];
  const earlier = [task("web", 1, 32), task("hog", 220, 32)].map((each) => ({ ...each, isLimited: false }));
  expect(limitedFinding([slave(later)], 4096)).toEqual({ what: "task limits", ok: true, text: "on" });
  expect(limitedFinding([slave([...later, ...earlier])], 4096)).toMatchObject({
    isWarning: true,
    text: expect.stringContaining(
      "started earlier: web, hog; they would kill hog on slave-000 (220 of 32 MB of memory).",
    ),
  });
});
