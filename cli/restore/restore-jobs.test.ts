import { seal } from "@drover/lib/sealed-secret";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { never } from "../../services/chronos/test/simulated-chronos";
import { changesIn, SimulatedCluster } from "./test/simulated-cluster";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));

const jobsOnly = { skip: ["shared-volume:gv0"] };
const jobs = [
  { name: "once", schedule: "R1/2030-01-10T03:00:00Z/P1D" },
  { name: "finished", schedule: "R3/2030-01-10T03:00:00Z/P1D" },
  { name: "counted", schedule: "R6/2030-01-10T03:00:00Z/P1D" },
  { name: "cron", schedule: "0 3 * * *" },
  { name: "later", schedule: never, uris: ["http://files/a.tgz"] },
];

let cluster: SimulatedCluster;
beforeEach(async () => {
  cluster = await SimulatedCluster.start("old key");
  vi.setSystemTime("2030-01-10T00:00:00Z");
});
afterEach(() => cluster.close());

/** Replaces the cluster three and a half days after the backup. */
async function replaceCluster(): Promise<void> {
  await cluster.close();
  cluster = await SimulatedCluster.start("new key");
  vi.setSystemTime("2030-01-13T12:00:00Z");
}

it("a new cluster skips and lists the overdue runs, and continues each schedule", async () => {
  await cluster.chronos.post(...jobs);
  const backup = await cluster.backUp();
  await replaceCluster();

  const plan = await cluster.restore(backup);

  const due = "skips the runs due since 2030-01-10T03:00:00Z";
  expect(Object.fromEntries(plan.jobs.map(({ job, notes }) => [job, notes.join()]))).toEqual({
    once: `${due}; no repetitions are left`,
    finished: `${due}; no repetitions are left`,
    counted: `${due}; the next run is at 2030-01-14T03:00:00Z`,
    cron: "",
    later: "",
  });
  expect(changesIn(await cluster.plan(backup, jobsOnly))).toEqual({});
  // A later `drover up` or deployment script posts the original files.
  await cluster.chronos.post(...jobs);
  expect(await cluster.chronos.runDue()).toEqual([]);
  vi.setSystemTime("2030-01-14T03:00:00Z");
  expect((await cluster.chronos.runDue()).sort()).toEqual(["counted", "cron"]);
});

it("jobs that have run since the backup are unchanged, and an edited one does not run again", async () => {
  await cluster.chronos.post(...jobs, { name: "at-once", schedule: "R1//P1D" });
  const backup = await cluster.backUp();
  vi.setSystemTime("2030-01-10T04:00:00Z");
  expect(await cluster.chronos.runDue()).toHaveLength(5);
  await cluster.chronos.post({ ...jobs[0], command: "edited" }, { name: "counted", schedule: never });

  expect(changesIn(await cluster.restore(backup, jobsOnly))).toEqual({ "job:once": "update", "job:counted": "update" });

  expect(cluster.chronos.job("once")).toMatchObject({ command: "", successCount: 1 });
  expect(cluster.chronos.job("counted").schedule).toBe("R5/2030-01-11T03:00:00.000Z/P1D");
  expect(await cluster.chronos.runDue()).toEqual([]);
});

it("a job that was disabled after the backup is enabled without making up for its missed runs", async () => {
  await cluster.chronos.post(...jobs);
  const backup = await cluster.backUp();
  await cluster.chronos.post(...jobs.map((job) => ({ ...job, disabled: true })));
  vi.setSystemTime("2030-01-13T12:00:00Z");
  await cluster.restore(backup);
  expect(await cluster.chronos.runDue()).toEqual([]);
  vi.setSystemTime("2030-01-14T03:00:00Z");
  expect((await cluster.chronos.runDue()).sort()).toEqual(["counted", "cron"]);
});

it("dependent jobs return with their secrets, even if the cluster has the opposite dependency", async () => {
  const environmentVariables = (key: string) => [{ name: "TOKEN", value: seal(key, "value") }];
  const child = { name: "a", parents: ["b"], environmentVariables: environmentVariables("old key") };
  await cluster.chronos.post(child, { name: "b", schedule: never });
  const backup = await cluster.backUp();
  await replaceCluster();
  await cluster.chronos.post({ name: "a", schedule: never }, { name: "b", parents: ["a"] });
  await cluster.restore(backup);
  expect(cluster.chronos.job("a")).toMatchObject({
    parents: ["b"],
    environmentVariables: environmentVariables("new key"),
  });
  expect(cluster.chronos.job("b")).toMatchObject({ schedule: never });
});

it("newer jobs stay unless they are pruned, and a missing declared job returns without running", async () => {
  await cluster.chronos.post({ name: "declared", schedule: "R1//P1D" });
  const backup = await cluster.backUp();
  await replaceCluster();
  cluster.declared = {
    ...cluster.declared,
    jobs: [{ name: "declared", command: "from the file", schedule: "R1//P1D" }],
  };
  await cluster.chronos.post({ name: "parent", schedule: never }, { name: "child", parents: ["parent"] });

  expect(changesIn(await cluster.restore(backup, jobsOnly))).toEqual({ "job:declared": "create" });
  expect(await cluster.chronos.runDue()).toEqual([]);
  await cluster.restore(backup, { prune: true });
  expect((await cluster.definitions()).jobs).toMatchObject([{ name: "declared", command: "from the file" }]);
});
