import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { never, SimulatedChronos } from "../test/simulated-chronos";

let chronos: SimulatedChronos;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: new Date("2030-01-10T03:00:00Z") });
  chronos = await SimulatedChronos.start();
});
afterEach(() => void vi.useRealTimers());

function runDueAt(time: string): Promise<string[]> {
  vi.setSystemTime(new Date(time));
  return chronos.runDue();
}

/** Removes what only this release stores with a job. */
async function asStoredByEarlierRelease(): Promise<void> {
  for (const [path, data] of chronos.zookeeper.nodes) {
    if (!path.includes("/jobs/")) continue;
    const { postedSchedule: _, scheduleOrigin: __, ...job } = JSON.parse(data.toString());
    chronos.zookeeper.nodes.set(path, Buffer.from(JSON.stringify(job)));
  }
  chronos = await chronos.failOver();
}

describe.each(["this release", "an earlier release"])("a job stored by %s", (release) => {
  const reload = async () => {
    if (release === "this release") chronos = await chronos.failOver();
    else await asStoredByEarlierRelease();
  };

  it.each([
    ["R/2030-01-01T03:00:00Z/P1D", ""],
    ["R/2030-01-10T03:00:00Z/P1D", ""],
    ["R5/2030-01-01T03:00:00Z/P1D", ""],
    ["R1/2030-01-01T03:00:00Z/P1D", ""],
    ["R3/2029-12-31T03:00:00Z/P1M", "Europe/Berlin"],
    ["R//P1D", ""],
    ["R3//P1D", "America/New_York"],
    ["R1//PT1S", ""],
    [undefined, ""],
  ])("keeps its progress and history when %s in '%s' is posted again", async (schedule, scheduleTimeZone) => {
    const job = { name: "job", schedule, scheduleTimeZone };
    await chronos.post(job);
    expect(await chronos.runDue()).toEqual(["job"]);
    const { schedule: next, lastSuccess } = chronos.job("job");
    await reload();
    vi.setSystemTime(new Date("2030-01-10T15:00:00Z"));
    await chronos.post({ ...job, description: "edited" });
    expect(await chronos.runDue()).toEqual([]);
    expect(chronos.job("job")).toMatchObject({ description: "edited", schedule: next, successCount: 1, lastSuccess });
    expect(chronos.registry.get("job")?.activity.history).toHaveLength(1);
  });

  it("recognizes its file, its export and an outdated export in any order", async () => {
    const file = { name: "job", schedule: "R9/2030-01-10T03:00:00Z/P1D" };
    await chronos.post(file);
    await chronos.runDue();
    const outdated = chronos.job("job");
    await runDueAt("2030-01-11T03:00:00Z");
    const current = chronos.job("job");
    await reload();
    const respelled = { ...file, schedule: "R9/2030-1-10T04:00+01:00/P1D" };
    for (const job of [current, outdated, file, respelled, outdated, current]) {
      await chronos.post(job);
      expect(await chronos.runDue()).toEqual([]);
      expect(chronos.job("job")).toEqual(current);
    }
  });

  it("takes a new time of day without running at once", async () => {
    await chronos.post({ name: "job", schedule: "R/2030-01-01T03:00:00Z/P1D" });
    await chronos.runDue();
    await reload();
    await chronos.post({ name: "job", schedule: "R/2030-01-01T02:00:00Z/P1D" });
    expect(await chronos.runDue()).toEqual([]);
    expect(chronos.job("job")).toMatchObject({ schedule: "R/2030-01-11T02:00:00.000Z/P1D", successCount: 1 });
  });

  it.each(["R//P1D", "R/2030-01-10T03:00:00Z/P1D", "R1/2020-01-01T03:00:00Z/P1D"])(
    "runs at once when its start is brought forward to %s",
    async (schedule) => {
      await chronos.post({ name: "job", schedule: "R/2031-01-10T03:00:00Z/P1D" });
      await reload();
      await chronos.post({ name: "job", schedule });
      expect(await chronos.runDue()).toEqual(["job"]);
    },
  );
});

it("a changed repetition count applies", async () => {
  await chronos.post({ name: "job", schedule: "R5/2030-01-01T03:00:00Z/P1D" });
  await chronos.runDue();
  await chronos.post({ name: "job", schedule: "R6/2030-01-01T03:00:00Z/P1D" });
  expect(chronos.job("job").schedule).toBe("R6/2030-01-11T03:00:00.000Z/P1D");
});

it("a run that is due survives an update and a failover, and is caught up once", async () => {
  const job = { name: "job", schedule: "R5/2030-01-11T03:00:00Z/P1D" };
  await chronos.post(job);
  vi.setSystemTime(new Date("2030-01-14T12:00:00Z"));
  await chronos.post(job);
  chronos = await chronos.failOver();
  expect([await chronos.runDue(), await chronos.runDue()]).toEqual([["job"], []]);
  expect(chronos.job("job").schedule).toBe("R4/2030-01-15T03:00:00.000Z/P1D");
});

describe("parents", () => {
  const succeed = async (name: string) => chronos.update(await chronos.run(name), "TASK_FINISHED");
  beforeEach(async () => {
    await chronos.post(...["a", "b", "c"].map((name) => ({ name, schedule: never })));
    await chronos.post({ name: "child", parents: ["a", "b", "c"] });
    await succeed("a");
  });

  it("their successes are kept when the child or a parent is posted again", async () => {
    await chronos.post({ name: "child", parents: ["c", "b", "a"], command: "edited" }, { name: "a", schedule: never });
    await succeed("b");
    await succeed("c");
    expect(await chronos.runDue()).toEqual(["child"]);
  });

  it("their successes are reset when the parents change", async () => {
    await chronos.post({ name: "child", parents: ["a", "b"] });
    await succeed("b");
    expect(await chronos.runDue()).toEqual([]);
  });

  it("deleting one of several keeps the others and their successes", async () => {
    await chronos.actions.remove("c");
    expect(chronos.job("child")).toMatchObject({ parents: ["a", "b"] });
    await succeed("b");
    expect(await chronos.runDue()).toEqual(["child"]);
  });
});

describe("run times", () => {
  /** The next `count` times at which the job is launched, in UTC, found by stepping through time. */
  async function runTimes(job: object, from: string, stepMinutes: number, count: number): Promise<string[]> {
    vi.setSystemTime(new Date(`${from}Z`));
    await chronos.post({ name: "job", ...job });
    const times: string[] = [];
    for (let step = 0; times.length < count && step < 1_000; step++) {
      while (times.length < count && (await chronos.runDue()).length > 0) {
        times.push(new Date().toISOString().slice(5, 16));
        chronos = await chronos.failOver();
        await chronos.post({ name: "job", ...job });
      }
      vi.setSystemTime(Date.now() + stepMinutes * 60_000);
    }
    return times;
  }

  const [berlin, newYork] = ["Europe/Berlin", "America/New_York"];
  const spring = ["03-30T01:30", "03-31T01:30", "04-01T00:30"];
  const autumn = ["10-26T00:30", "10-27T00:30", "10-28T01:30"];
  const repeatedHour = ["11-03T05:30", "11-03T06:00", "11-03T06:30", "11-03T07:00"];
  const monthEnds = ["01-31T00:00", "02-28T00:00", "03-31T00:00", "04-30T00:00", "05-31T00:00"];

  it.each([
    ["R/2030-03-30T02:30:00Z/P1D", berlin, "2030-03-30T00:00", 30, spring],
    ["R/2030-03-31T02:30:00Z/P1D", berlin, "2030-03-30T00:00", 30, spring.slice(1)],
    ["30 2 * * *", berlin, "2030-03-30T00:00", 30, spring],
    ["R/2030-10-26T02:30:00Z/P1D", berlin, "2030-10-26T00:00", 30, autumn],
    ["30 2 * * *", berlin, "2030-10-26T00:00", 30, autumn],
    ["R/2030-11-03T01:30:00Z/PT30M", newYork, "2030-11-03T05:10", 10, repeatedHour],
    ["*/30 * * * *", newYork, "2030-11-03T05:10", 10, repeatedHour],
    ["R/2030-10-27T01:30:00Z/PT1H", berlin, "2030-10-26T23:00", 30, ["10-26T23:30", "10-27T00:30", "10-27T01:30"]],
    ["R/2030-01-31T00:00:00Z/P1M", "", "2030-01-30T00:00", 1440, monthEnds],
    ["0 0 L * *", "", "2030-01-30T00:00", 1440, monthEnds],
    ["@daily", "GMT+2", "2030-01-01T00:00", 60, ["01-01T22:00", "01-02T22:00"]],
    ["0 9 * * MON-FRI", "", "2030-01-04T00:00", 180, ["01-04T09:00", "01-07T09:00"]],
    ["R/2030-1-5T3:00:00Z/P1D", "", "2030-01-04T00:00", 180, ["01-05T03:00", "01-06T03:00"]],
    ["R//P1D", newYork, "2030-01-04T00:00", 180, ["01-04T00:00", "01-05T00:00"]],
  ])("%s in '%s'", async (schedule, scheduleTimeZone, from, stepMinutes, expected) => {
    expect(await runTimes({ schedule, scheduleTimeZone }, from, stepMinutes, expected.length)).toEqual(expected);
  });

  it("a cron job catches up once, and a child inherits its schedule", async () => {
    await chronos.post({ name: "job", schedule: "0 4 * * *" }, { name: "child", parents: ["job"] });
    expect([await runDueAt("2030-01-20T12:00:00Z"), await chronos.runDue()]).toEqual([["job"], ["child"]]);
    await chronos.actions.remove("job");
    expect([await chronos.runDue(), await runDueAt("2030-01-21T04:00:00Z")]).toEqual([[], ["child"]]);
  });

  it.each([
    [{ scheduleTimeZone: "Europe/Berln" }, "unknown time zone 'Europe/Berln'. Use an IANA name such as Europe/Berlin"],
    [{ scheduleTimeZone: "America/NewYork" }, "such as America/New_York"],
    [{ scheduleTimeZone: "CEST" }, "unknown time zone"],
    [{ scheduleTimeZone: "UTC+2" }, "an offset such as GMT+2"],
    [{ schedule: "61 * * * *" }, "as a cron expression: Constraint error, got value 61 expected range 0-59"],
    [{ schedule: "0 0 30 2 *" }, "as a cron expression"],
    [{ schedule: "@reboot" }, "as a cron expression"],
    [{ schedule: "0 3 * *" }, "Cannot parse schedule '0 3 * *'"],
  ])("rejects %j", async (fields, message) => {
    await expect(chronos.post({ name: "job", schedule: never, ...fields })).rejects.toThrow(message);
  });

  it("a stored job with an unknown time zone keeps running in UTC", async () => {
    await chronos.post({ name: "job", schedule: "R/2030-01-11T03:00:00Z/P1D", scheduleTimeZone: "Asia/Tokyo" });
    for (const [path, data] of chronos.zookeeper.nodes) {
      chronos.zookeeper.nodes.set(path, Buffer.from(data.toString().replace("Asia/Tokyo", "CEST")));
    }
    await asStoredByEarlierRelease();
    expect([await runDueAt("2030-01-11T02:59:00Z"), await runDueAt("2030-01-11T03:00:00Z")]).toEqual([[], ["job"]]);
  });
});
