import { expect, it } from "vitest";
import { definitionOf } from "../definition";
import type { AppRow, JobRow, SlaveRow } from "../live/rows";
import { appStatus } from "./apps/app-status";
import { formatRelative } from "./components/time";
import { type ClusterState, findProblems } from "./home/problems";
import { jobTree } from "./jobs/job-tree";
import { readSchedule } from "./jobs/schedule";
import { parseRoute } from "./route";

it.each([
  ["R/2030-01-01T03:00:00Z/P1D", "every day"],
  ["R/2030-01-01T03:00:00Z/PT1H30M", "every 1 hour and 30 minutes"],
  ["R5/2030-01-01T03:00:00Z/P2W", "every 2 weeks, 5 more times"],
  ["R1/2030-01-01T03:00:00Z/P1D", "once"],
  ["R0/2030-01-01T03:00:00Z/P1D", "no runs left"],
  ["0 3 * * *", "0 3 * * *"],
])("describes the schedule %s as %s", (schedule, text) => {
  expect(readSchedule(schedule).text).toBe(text);
});

it("formats relative times and durations", () => {
  const now = Date.parse("2030-01-01T00:00:00Z");
  expect(formatRelative(now - 90_000, now)).toBe("1 minute ago");
  expect(formatRelative(now + 7_200_000, now)).toBe("in 2 hours");
  expect(formatRelative(now - 90_000, now, true)).toBe("1 minute");
});

it("omits runtime state from a definition", () => {
  const app = { id: "/web", cpus: 1, env: {}, version: "2030", tasksRunning: 2, deployments: [{ id: "1" }], tasks: [] };
  expect(JSON.parse(definitionOf("app", app))).toEqual({ id: "/web", cpus: 1 });
});

it("lists each job once, below its first parent", () => {
  const job = (name: string, ...parents: string[]) => ({ name, parents }) as JobRow;
  const jobs = [job("b"), job("last", "next"), job("a"), job("next", "b", "a"), job("x", "y"), job("y", "x")];
  const tree = jobTree(jobs).map(({ job: { name }, depth }) => `${depth} ${name}`);
  expect(tree).toEqual(["0 a", "0 b", "1 next", "2 last", "0 x", "1 y"]);
});

it("decodes names in routes", () => {
  expect(parseRoute("#/apps/shop/a%20b")).toEqual({ page: "apps", name: "shop/a b" });
  expect(parseRoute("")).toEqual({ page: "", name: "" });
});

const app = { id: "/web", instances: 2, up: 2, isChecked: true, verdict: "healthy" } as AppRow;

it.each([
  [{}, "2 of 2 healthy", "good"],
  [{ up: 0, verdict: "starting" }, "starting, 0 of 2 up", "warn"],
  [{ up: 1, verdict: "failing" }, "failing, 1 of 2 up", "bad"],
  [{ verdict: "waiting" }, "waiting", "warn"],
  [{ up: 0, instances: 0, verdict: "stopped" }, "suspended", "neutral"],
] as const)("shows an app with %o as %s, %s", (changes, label, tone) => {
  expect(appStatus({ ...app, ...changes })).toEqual({ label, tone });
});

it("lists the problems of services, slaves, backups, apps and jobs", () => {
  const members = [
    { machine: "ops100", answers: true },
    { machine: "ops110", answers: false },
  ];
  const slave = { name: "slave-000", state: "active" } as SlaveRow;
  const marathon = { name: "marathon", elects: true, members: members.slice(0, 1), leader: "ops100" };
  const job = { name: "dump", verdict: "healthy" } as JobRow;
  const failedJob = { ...job, trouble: "the last run failed: exit status 3" };
  const healthy: ClusterState = {
    ...{ services: [marathon], slaves: [slave], lostSlaves: [], apps: [app], backups: { warnings: [] } },
    jobs: [job],
  };
  expect(findProblems(healthy)).toEqual([]);
  const problems = findProblems({
    services: [{ ...marathon, members, leader: undefined }],
    slaves: [
      slave,
      { ...slave, name: "slave-001", state: "silent" },
      { ...slave, name: "slave-002", state: "drained" },
    ],
    lostSlaves: [{ name: "slave-003" }],
    apps: [app, { ...app, id: "/mail", trouble: "0 of 1 healthy: no slave has 64 cpus free" }],
    jobs: [failedJob],
    backups: { warnings: ["The backup is overdue."] },
  });
  expect(problems.map(({ subject, text }) => `${subject}: ${text}`)).toEqual([
    "Marathon: No leader. Apps cannot be changed, and failed tasks are not replaced.",
    "Marathon: Down on ops110.",
    "slave-003: Unreachable. Run drover status to list the missing slaves.",
    "slave-001: Disconnected from Mesos. Its tasks will be rescheduled unless it returns.",
    "slave-002: Drained. It receives no tasks until you undrain it.",
    "Backups: The backup is overdue.",
    "mail: 0 of 1 healthy: no slave has 64 cpus free",
    "dump: The last run failed: exit status 3",
  ]);
});
