import type { RouteProblem } from "@drover/lib/marathon/route-problem";
import type { RouteReport } from "@drover/lib/marathon/routes";
import type { Service } from "@drover/lib/marathon/services";
import type { TaskStatus } from "@drover/lib/mesos/types";
import type { Cause } from "@drover/lib/verdict/verdict";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { readServices } from "../cli/apps/find";
import type { RunningCluster } from "../cli/cluster/cluster";
import { addApps } from "../cli/commands/apps";
import { addDeploy } from "../cli/commands/deploy";
import { addJobs } from "../cli/commands/jobs";
import { addRun } from "../cli/commands/run";
import { chronosOf } from "../cli/jobs/jobs";
import { overallState } from "../cli/status/report";
import { serviceFindings } from "../cli/status/services";
import { SimulatedCluster } from "../cli/test/simulated-cluster";
import { marathonApp } from "../plugins/drover/resources/marathon-workload";
import { serve } from "../services/chronos/test/served-chronos";
import { never, SimulatedChronos } from "../services/chronos/test/simulated-chronos";
import type { AppRow, JobRow } from "../services/console/live/rows";
import { appRow, jobRow } from "../services/console/live/workload-rows";
import { appStatus } from "../services/console/page/apps/app-status";
import { findProblems } from "../services/console/page/home/problems";
import { jobStatus } from "../services/console/page/jobs/job-status";
import { prometheusMetrics } from "../services/marathon/api/prometheus";
import type { SimulatedTask } from "../services/marathon/test/simulated-mesos";

/** Crosses each kind of workload with each way of failing or waiting. Only Mesos and the route controller are mocks. */

let cluster: SimulatedCluster;

vi.mock("@drover/lib/mesos/scheduler", () => import("../services/marathon/test/simulated-mesos"));
vi.mock("../services/marathon/health/probe", () => ({ probeHttp: async () => ({ status: 503 }) }));
vi.mock("../cli/cluster/cluster", () => {
  const open = (_: string, work: (api: unknown) => unknown) => work(cluster.api);
  return { withCluster: open, withClusterApi: open };
});
vi.mock("@drover/lib/remote/marathon", () => ({
  withMarathon: (_: unknown, work: (api: unknown) => unknown) => work(cluster.api),
}));
// Each poll advances the simulation instead of waiting.
vi.mock("node:timers/promises", () => ({ setTimeout: () => tick().then(tick).then(tick) }));

/** What the slave does with a task each second. */
type Behaviour = (task: SimulatedTask, ageSeconds: number) => Partial<TaskStatus> | undefined;

const works: Behaviour = (_, age) => (age < 2 ? { state: "TASK_RUNNING", healthy: age === 1 || undefined } : undefined);
const neverStarts: Behaviour = () => undefined;
const staysStarting: Behaviour = (_, age) => (age === 0 ? { state: "TASK_STARTING" } : undefined);
const endsWith =
  (status: Partial<TaskStatus>, seconds = 1): Behaviour =>
  (task, age) =>
    age < seconds ? works(task, age) : { state: "TASK_FAILED", ...status };

let behaviour: Behaviour;
let routeReport: RouteReport | undefined;
/** The tasks of jobs, with their ages. */
let runs: Map<SimulatedTask, number>;
let afterTick: (() => Promise<void>) | undefined;
let ages: Map<SimulatedTask, number>;

beforeEach(async () => {
  cluster = await SimulatedCluster.start();
  [behaviour, ages, runs, routeReport] = [works, new Map(), new Map(), undefined];
  afterTick = undefined;
  const { marathon } = cluster.api;
  const tryGet = marathon.tryGet.bind(marathon);
  vi.spyOn(marathon, "tryGet").mockImplementation(async (path) => (path === "/v2/routes" ? routeReport : tryGet(path)));
});

/** A second passes. The behaviour applies to the subject's main task; its sidecar and other workloads work. */
async function tick(): Promise<void> {
  const { mesos } = cluster.marathon;
  for (const task of mesos.live) {
    if (!mesos.live.includes(task)) continue;
    const age = ages.get(task) ?? 0;
    ages.set(task, age + 1);
    const own = task.id.startsWith("subject") && !task.id.includes(".side.") ? behaviour : works;
    const { state, ...more } =
      task.state === "TASK_KILLING" ? { state: "TASK_KILLED" as const } : (own(task, age) ?? {});
    if (state) mesos.update(task, state, more);
    // As the default executor does, and its status arrives last.
    const side = mesos.live.find(({ id }) => id === task.id.replace(".main.", ".side.") && id !== task.id);
    if (side && state && state !== "TASK_RUNNING" && !("message" in more && more.message === "alone"))
      mesos.update(side, state === "TASK_FAILED" ? "TASK_KILLED" : state);
  }
  await runJobs();
  await vi.advanceTimersByTimeAsync(500);
  mesos.offer();
  await vi.advanceTimersByTimeAsync(500);
  await afterTick?.();
}

/** Launches the runs that are due, and applies the behaviour to their tasks. */
async function runJobs(): Promise<void> {
  const { chronos } = cluster;
  const update = vi.spyOn(chronos, "update").mockResolvedValue();
  for (const id of await chronos.launch()) runs.set({ id } as SimulatedTask, 0);
  update.mockRestore();
  for (const [task, age] of runs) {
    const { state, reason, message } = (task.id.includes(":subject:") ? behaviour : works)(task, age) ?? {};
    if (state) await chronos.update(task.id, state, reason, message);
    if (state && state !== "TASK_RUNNING") runs.delete(task);
    else runs.set(task, age + 1);
  }
}

interface Wish {
  cpus?: number;
  constraint?: [string, "LIKE", string];
  isChecked?: boolean;
  role?: string;
  app?: object;
}

const image = "shop/web:1";
const appOf = ({ cpus = 0.1, constraint, isChecked, app }: Wish) => ({
  ...{ cmd: "serve", cpus, mem: 32, disk: 10, constraints: constraint ? [constraint] : [], backoffFactor: 1 },
  portDefinitions: [{ port: 0, name: "http" }],
  ...(isChecked && { healthChecks: [{ protocol: "MESOS_HTTP" }] }),
  ...app,
});

const kinds = {
  "Docker app": (wish: Wish) => ({ container: { docker: { image } }, ...appOf(wish) }),
  "command app": appOf,
  pod: ({ cpus = 0.1, constraint, isChecked }: Wish) => ({
    containers: ["side", "main"].map((name) => ({
      ...{ name, image: { kind: "DOCKER", id: image }, resources: { cpus, mem: 32, disk: 10 } },
      ...(isChecked && name === "main" && { healthCheck: { exec: { command: { shell: "check" } } } }),
    })),
    scheduling: {
      backoff: { backoffFactor: 1 },
      placement: {
        constraints: constraint ? [{ fieldName: constraint[0], operator: "LIKE", value: constraint[2] }] : [],
      },
    },
  }),
};
type Kind = keyof typeof kinds;

interface Way {
  way: string;
  cause: Cause;
  says: RegExp;
  wish?: Wish;
  slave?: Behaviour;
  /** Prepares the cluster. @returns the definitions to deploy together with the subject */
  given?(): Promise<object[]> | object[];
  only?: Kind[];
}

const outOfMemory = { message: "Killed", reason: "REASON_CONTAINER_LIMITATION_MEMORY" } as const;
const outOfDisk = {
  message: "Disk usage (21 MB) exceeds quota (10 MB)",
  reason: "REASON_CONTAINER_LIMITATION_DISK",
} as const;
const discarded = {
  message: "discarded; Abnormal executor termination: unknown container",
  reason: "REASON_EXECUTOR_REGISTRATION_TIMEOUT",
} as const;
const exit3 = { message: "exited with status 3" };
const apps: Kind[] = ["Docker app", "command app"];
const withImage: Kind[] = ["Docker app", "pod"];
const parameters = Object.entries({ "volume-driver": "drover", volume: "db:/data" }).map(([key, value]) => ({
  key,
  value,
}));
const withVolume = { container: { docker: { image, parameters } } };

const ways: Way[] = [
  {
    way: "loses its checked container while the sidecar runs",
    slave: (_, age) => ({ state: age < 1 ? "TASK_RUNNING" : "TASK_FINISHED", message: "alone" }),
    ...{ wish: { isChecked: true }, cause: "crash", says: /container main has exited/, only: ["pod"] },
  },
  { way: "crashes at once", slave: endsWith(exit3), cause: "crash", says: /exited with status 3/ },
  { way: "exits with 0", slave: endsWith({ state: "TASK_FINISHED" }), cause: "crash", says: /restarts.*TASK_FINISHED/ },
  { way: "runs out of memory", slave: endsWith(outOfMemory), cause: "out-of-memory", says: /memory limit: 32 MB/ },
  { way: "exceeds its disk limit", slave: endsWith(outOfDisk), cause: "disk-limit", says: /exceeds quota \(10 MB\)/ },
  {
    way: "has no such image",
    slave: () => ({ state: "TASK_FAILED", message: "Failed to run 'docker pull': manifest unknown" }),
    ...{ cause: "image-pull", says: /manifest unknown/, only: withImage },
  },
  {
    way: "pulls its image forever",
    slave: neverStarts,
    cause: "image-pull",
    says: /to start the task, which may have to pull the image shop\/web:1, for \d+ s/,
    only: withImage,
  },
  {
    way: "has its image and is slow to start",
    slave: staysStarting,
    ...{ cause: "rollout", says: /waiting for \S+ to start the container, for \d+ s/, only: ["Docker app"] },
  },
  {
    way: "is starting, which includes its executor's pull",
    slave: staysStarting,
    ...{ cause: "image-pull", says: /may have to pull the image shop\/web:1, for \d+ s/, only: ["pod"] },
  },
  {
    way: "is given up during its pull",
    slave: (_, age) => (age === 10 ? { state: "TASK_FAILED", ...discarded } : undefined),
    ...{ cause: "image-pull", says: /did not start in time, because pulling its image/, only: withImage },
  },
  {
    way: "never gets a health check's result",
    slave: (_, age) => (age === 0 ? { state: "TASK_RUNNING" } : undefined),
    ...{ wish: { isChecked: true }, cause: "health-check", says: /first successful health check, for \d+ s/ },
  },
  {
    way: "fails its health check",
    slave: () => ({ state: "TASK_RUNNING", healthy: false }),
    ...{ wish: { isChecked: true }, cause: "health-check", says: /fail their health check/ },
  },
  {
    way: "is killed for its health",
    slave: (_, age) => ({ state: age < 2 ? "TASK_RUNNING" : "TASK_KILLED", healthy: false }),
    ...{ wish: { isChecked: true }, cause: "health-check", says: /health check.* failed/ },
  },
  {
    way: "never becomes ready",
    wish: { isChecked: true, app: { readinessChecks: [{ path: "/ready", portName: "http" }] } },
    ...{
      cause: "readiness",
      says: /0 of 1 ready: .*readiness check of \/ready \(HTTP status 503\), for \d+ s/,
      only: apps,
    },
  },
  {
    way: "needs too many CPUs",
    wish: { cpus: 1e6 },
    cause: "resources",
    says: /no slave has [\d.]+ cpus free, for \d+ s/,
  },
  {
    way: "has an unmet constraint",
    wish: { constraint: ["rack", "LIKE", "z"] },
    cause: "resources",
    says: /\(rack LIKE z\), for/,
  },
  {
    way: "gets no offers",
    given() {
      cluster.marathon.mesos.agents.clear();
      return [];
    },
    ...{ cause: "resources", says: /no slave has offered anything yet, for/ },
  },
  {
    way: "exceeds its role's quota",
    wish: { role: "subject" },
    given() {
      cluster.marathon.mesos.agents.clear();
      const roles = [{ name: "subject", quota: { limit: { cpus: 2 }, consumed: { cpus: 1.95 } } }];
      vi.spyOn(cluster.api, "readRoles").mockResolvedValue({ roles });
      return [];
    },
    ...{ cause: "quota", says: /uses 1.95 of its quota of 2 cpus, and an instance needs 0.\d, for/ },
  },
  {
    way: "depends on a stuck app",
    wish: { app: { dependencies: ["/z-db"] } },
    given: () => [{ id: "z-db", ...appOf({ cpus: 1e6 }) }],
    ...{ cause: "dependency", says: /waiting for z-db to be up, for \d+ s/, only: apps },
  },
  {
    way: "needs another app's volume",
    wish: { app: withVolume },
    async given() {
      expect((await deploy({ id: "z-db", ...appOf({ app: withVolume }) })).stderr).toContain("z-db is up");
      return [];
    },
    ...{ cause: "volume", says: /of \/z-db to release the block volume db, for/, only: ["Docker app"] },
  },
  {
    way: "has a rejected route",
    given() {
      const problems = [{ appId: subjectId, message: "HAPROXY_0_VHOST belongs to /shop", isServed: false }];
      routeReport = { workloads: { [subjectId]: { version: "9", hosts: [], ports: [], tasks: 0, problems } } };
      return [];
    },
    ...{ cause: "route", says: /HAPROXY_0_VHOST belongs to \/shop/ },
  },
];

const subjectId = "/subject/web";
const name = subjectId.slice(1);
const deploy = (definitions: unknown, seconds = 35) =>
  cluster.run(addDeploy, cluster.file(definitions), "--timeout", String(seconds));
const subject = (kind: Kind, wish: Wish = {}) => ({ id: subjectId, role: wish.role, ...kinds[kind](wish) });

/** The findings of `drover status` about workloads, and its last word. */
async function status(what: "apps" | "jobs") {
  const findings = (await serviceFindings(cluster.api as RunningCluster)).filter((finding) => finding.what === what);
  expect(findings).toHaveLength(1);
  return { ...findings[0], overall: overallState(findings) };
}

async function listed(): Promise<{ state: string; reasons: { cause: string }[] }> {
  const rows = JSON.parse((await cluster.run(addApps, "--json")).stdout);
  return rows.find(({ id }: { id: string }) => id === subjectId);
}

async function consoleRow(): Promise<AppRow> {
  const { services, context } = await readServices(cluster.api);
  return appRow(services.find(({ id }) => id === subjectId) as Service, context);
}

/** The problems on the console's home page. */
const home = (rows: { apps?: AppRow[]; jobs?: JobRow[] }) =>
  findProblems({ services: [], slaves: undefined, lostSlaves: [], apps: [], jobs: [], ...rows });

/** The page adds durations itself. */
const withoutDuration = ({ source }: RegExp): RegExp => new RegExp(source.replace(/, for.*$/, ""));

async function expectProblem({ cause, says }: Pick<Way, "cause" | "says">): Promise<void> {
  expect(await status("apps")).toMatchObject({
    ok: false,
    text: expect.stringMatching(says),
    overall: expect.stringMatching(/^unhealthy/),
  });
  const { state, reasons } = await listed();
  expect(state).toMatch(/waiting|failing/);
  expect(reasons.map((reason) => reason.cause)).toContain(cause);
  // Mesos does not report when a health check began to fail.
  if (cause !== "health-check")
    expect(reasons).toContainEqual(expect.objectContaining({ cause, since: expect.any(String) }));
  const row = await consoleRow();
  expect([row.verdict, home({ apps: [row] })]).toEqual([state, [expect.objectContaining({ subject: name })]]);
  expect(row.trouble).toMatch(withoutDuration(says));
  expect(appStatus(row)).toMatchObject({
    label: expect.stringContaining(state),
    tone: expect.not.stringMatching("good"),
  });
  const metrics = await prometheusMetrics(cluster.marathon.leader, async () => routeReport);
  const alerting = metrics.find((metric) => metric.name === "drover_marathon_problem")?.value;
  expect(alerting).toContainEqual([expect.objectContaining({ app: subjectId }), 1]);
}

it.each([
  ["before its executor starts", neverStarts, "image-pull", /did not start in time, because pulling its image/],
  ["although it has its image", staysStarting, "timeout", /did not start in time, although its slave had/],
] as const)("a task that Marathon gives up on %s has that cause", async (_, slave, cause, says) => {
  // Any status confirms the launch.
  behaviour = (task, age) => slave(task, age) ?? (age === 0 ? { state: "TASK_STAGING" } : undefined);
  await deploy(subject("Docker app"), 3);
  for (let second = 0; second < 340; second++) await tick();
  expect((await listed()).reasons).toContainEqual(
    expect.objectContaining({ cause, text: expect.stringMatching(says) }),
  );
});

describe.each(Object.keys(kinds) as Kind[])("a %s", (kind) => {
  const cases = ways.filter(({ only }) => only?.includes(kind) ?? true);

  it.each(cases)("that $way fails its deployment, and is a problem everywhere", async (way) => {
    const others = (await way.given?.()) ?? [];
    behaviour = way.slave ?? works;
    const { code, stdout, stderr } = await deploy([subject(kind, way.wish), ...others]);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).not.toContain(`${name} is up`);
    expect(stderr.slice(stderr.indexOf(`${name} is not`))).toMatch(way.says);
    await expectProblem(way);
  });

  it("that works is healthy everywhere", async () => {
    expect(await deploy(subject(kind, { isChecked: true }))).toMatchObject({ code: 0 });
    expect(await status("apps")).toMatchObject({ ok: true, text: "1 healthy", overall: "healthy" });
    expect(await listed()).toMatchObject({ state: "healthy", reasons: [] });
    expect(appStatus(await consoleRow())).toEqual({ label: "1 of 1 healthy", tone: "good" });
  });

  it("that has just been launched is starting: neither healthy nor a problem", async () => {
    behaviour = neverStarts;
    expect(await deploy(subject(kind), 3)).toMatchObject({ code: 1 });
    expect(await status("apps")).toMatchObject({ ok: true, isWarning: true, overall: "up, with warnings about apps" });
    expect(await listed()).toMatchObject({ state: "starting" });
    expect(appStatus(await consoleRow()).label).toBe("starting, 0 of 1 up");
  });

  it("whose new version crashes is a problem although the old one still runs", async () => {
    await deploy(subject(kind, { isChecked: true }));
    const old = [...cluster.marathon.mesos.live];
    behaviour = (task) => (old.includes(task) ? undefined : { state: "TASK_FAILED", ...exit3 });
    expect(await deploy(subject(kind, { isChecked: true, cpus: 0.2 }), 10)).toMatchObject({ code: 1 });
    await expectProblem({ cause: "crash", says: /the new version waits: .*exited with status 3/ });
  });

  it("that keeps crashing after it has passed its health check is a problem between the crashes too", async () => {
    behaviour = endsWith(outOfMemory, 8);
    await deploy(subject(kind, { isChecked: true }));
    for (let second = 0; second < 35; second++) await tick();
    for (let second = 0; second < 12; second++) {
      await tick();
      await expectProblem({ cause: "out-of-memory", says: /\d restarts/ });
    }
  });

  it("whose deployment was cancelled is a problem while it runs the old version", async () => {
    await deploy(subject(kind));
    const next = subject(kind, { cpus: 1e6 });
    await deploy(next, 3);
    const [deployment] = await cluster.api.marathon.deployments();
    await cluster.marathon.ok("DELETE", `/v2/deployments/${deployment?.id}?force=true`);
    const says = /1 of its instances still run an earlier version. .*drover restart subject\/web/;
    expect(await deploy(next)).toMatchObject({ code: 1, stderr: expect.stringMatching(says) });
    await expectProblem({ cause: "outdated", says });
  });

  it("whose deployment is rolled back during the wait fails it", async () => {
    await deploy(subject(kind));
    const deploying = deploy(subject(kind, { cpus: 1e6 }), 300);
    afterTick = async () => {
      const [id] = cluster.marathon.leader.state.deployments.keys();
      afterTick = undefined;
      await cluster.marathon.ok("DELETE", `/v2/deployments/${id}`);
    };
    expect(await deploying).toMatchObject({ code: 1, stderr: expect.stringContaining("was rolled back or changed") });
  });

  it("whose host name is released a moment later is served", async () => {
    const workloads = (problems: RouteProblem[]) => ({
      [subjectId]: { version: "9", hosts: [], ports: [], tasks: 1, problems },
    });
    routeReport = {
      workloads: workloads([{ appId: subjectId, message: "host name a already belongs to /a", isServed: false }]),
    };
    const releasedAtMs = Date.now() + 10_000;
    afterTick = async () => {
      if (Date.now() > releasedAtMs) routeReport = { workloads: workloads([]) };
    };
    expect(await deploy(subject(kind))).toMatchObject({ code: 0 });
  });

  it("whose slave is unreachable is a problem", async () => {
    const strategy = { unreachableStrategy: "disabled" };
    await deploy({ ...subject(kind), ...(kind === "pod" ? { scheduling: strategy } : strategy) });
    behaviour = () => ({ state: "TASK_UNREACHABLE" });
    for (let second = 0; second < 5; second++) await tick();
    await expectProblem({ cause: "unreachable", says: /slave-000 cannot be reached, for 5 s/ });
  });

  it("that backs off has waited since its last failure", async () => {
    const backoff = kind === "pod" ? { scheduling: { backoff: { backoff: 60 } } } : { backoffSeconds: 60 };
    behaviour = endsWith(exit3);
    await deploy({ ...subject(kind), ...backoff }, 20);
    await expectProblem({ cause: "backoff", says: /the next try is in \d+ s, for [12]\d s/ });
  });

  it("that works is up, although another app of its deployment is stuck", async () => {
    const { code, stderr } = await deploy([subject(kind), { id: "other", ...appOf({ cpus: 1e6 }) }], 10);
    expect(stderr).toContain(`${name} is up, 1 of 1 running`);
    expect(stderr).not.toContain(`drover remove ${name}`);
    expect([code, (await listed()).state]).toEqual([1, "healthy"]);
  });
});

describe("a declared app", () => {
  const cases = ways.filter(({ cause, only }) => cause !== "dependency" && (only?.includes("Docker app") ?? true));

  it.each(cases)("that $way fails the update", async ({ given, slave = works, wish, says }) => {
    await given?.();
    behaviour = slave;
    const inputs = {
      core: [],
      definition: subject("Docker app", wish),
      secrets: {},
      timeoutSeconds: 35,
      rollBack: false,
    };
    await expect(marathonApp.create(inputs, () => {})).rejects.toThrow(says);
  });
});

async function expectJobProblem({ cause, says }: Pick<Way, "cause" | "says">): Promise<void> {
  expect(await status("jobs")).toMatchObject({
    isWarning: true,
    text: expect.stringMatching(says),
    overall: "up, with warnings about jobs",
  });
  const rows = JSON.parse((await cluster.run(addJobs, "--json")).stdout);
  const { verdict } = rows.find((row: { name: string }) => row.name === "subject");
  expect(verdict).toMatchObject({ state: expect.stringMatching(/waiting|failing/), reasons: [{ cause }] });
  const row = jobRow(await chronosOf(cluster.api).status("subject"));
  expect(home({ jobs: [row] })).toMatchObject([{ subject: "subject" }]);
  expect(row.trouble).toMatch(withoutDuration(says));
  expect(jobStatus(row).label).toContain(verdict.state);
}

describe("a job", () => {
  beforeEach(() => {
    // The fake clock does not drive this timer.
    const spy = vi.spyOn(AbortSignal, "timeout").mockImplementation((ms) => {
      const controller = new AbortController();
      setTimeout(() => controller.abort(), ms);
      return controller.signal;
    });
    return () => spy.mockRestore();
  });

  const job = { name: "subject", command: "work", schedule: never, retries: 0 };
  const container = { type: "DOCKER", image, parameters };
  const timedOut = { message: "Command ran too long", reason: "REASON_MAX_COMPLETION_TIME_REACHED" } as const;

  it.each<Pick<Way, "way" | "cause" | "says" | "slave"> & { fields?: object; beside?: object }>([
    { way: "fails", slave: endsWith(exit3), cause: "crash", says: /exited with status 3/ },
    { way: "runs out of memory", slave: endsWith(outOfMemory), cause: "out-of-memory", says: /out of memory/ },
    { way: "exceeds its disk limit", slave: endsWith(outOfDisk), cause: "disk-limit", says: /exceeds quota/ },
    { way: "times out", slave: endsWith(timedOut), cause: "timeout", says: /too long|time/ },
    {
      way: "pulls its image forever",
      slave: neverStarts,
      cause: "image-pull",
      says: /to start the task, which may have to pull the image.*, for \d+ s/,
    },
    {
      way: "is given up during its pull",
      slave: endsWith(discarded, 0),
      cause: "image-pull",
      says: /did not start in time/,
    },
    {
      way: "needs too many CPUs",
      fields: { cpus: 1e6 },
      cause: "resources",
      says: /no slave has 1000000 cpus free, for/,
    },
    {
      way: "has an unmet constraint",
      fields: { constraints: [["rack", "EQUALS", "z"]] },
      cause: "resources",
      says: /rack EQUALS z\), for/,
    },
    {
      way: "needs another job's volume",
      fields: { container },
      beside: { container },
      cause: "volume",
      says: /block volume db, for/,
    },
    {
      way: "hangs while its next run is due",
      fields: { schedule: "* * * * * *" },
      cause: "blocking-run",
      says: /blocks the next run, for/,
    },
    {
      way: "is concurrent, and hangs in every run",
      fields: { schedule: "* * * * * *", concurrent: true },
      cause: "piled-up-runs",
      says: /its runs pile up: \d+ have started and not ended, for/,
    },
  ])(
    "that $way fails `run --wait`, and is a problem everywhere",
    async ({ slave = works, fields, beside, cause, says }) => {
      behaviour = slave;
      if (beside) await cluster.chronos.post({ ...job, ...beside, name: "other" });
      if (beside) await cluster.chronos.run("other");
      await cluster.chronos.post({ ...job, ...fields });
      const { code, stderr } = await cluster.run(addRun, "subject", "--timeout", "35");
      expect(code).not.toBe(0);
      expect(stderr).toMatch(fields && "schedule" in fields ? /stopped waiting.*is running/ : withoutDuration(says));
      await expectJobProblem({ cause, says });
    },
  );

  const childOf = (parent: string, name = "subject") => ({ name, command: "work", parents: [parent] });
  const runParent = async (state: "TASK_FINISHED" | "TASK_FAILED") =>
    cluster.chronos.update(await cluster.chronos.run("parent"), state);
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) await tick();
  };
  const verdict = async () => jobRow(await chronosOf(cluster.api).status("subject")).verdict;

  it("that hangs is healthy until it misses its parent's trigger", async () => {
    await cluster.chronos.post({ ...job, name: "parent" }, childOf("parent"));
    await runParent("TASK_FINISHED");
    await pass(60);
    expect(await verdict()).toBe("healthy");
    await runParent("TASK_FINISHED");
    await pass(35);
    await expectJobProblem({ cause: "blocking-run", says: /blocks the next run, for 35 s/ });
  });

  it.each([
    { ancestor: "parent", jobs: [childOf("parent")] },
    { ancestor: "grandparent", jobs: [childOf("parent", "middle"), childOf("middle")] },
  ])("whose $ancestor failed waits until that succeeds or is disabled", async ({ jobs }) => {
    await cluster.chronos.post({ ...job, name: "parent" }, ...jobs);
    await runParent("TASK_FAILED");
    await pass(5);
    await expectJobProblem({ cause: "dependency", says: /it depends on parent, whose last run failed, for 5 s/ });
    await chronosOf(cluster.api).setDisabled("parent", true);
    expect(await verdict()).toBe("healthy");
    await chronosOf(cluster.api).setDisabled("parent", false);
    expect(await verdict()).toBe("waiting");
    await runParent("TASK_FINISHED");
    await pass(3);
    expect(await verdict()).toBe("healthy");
  });

  it.each([
    { way: "merely runs long", fields: { schedule: "R1//P1D" }, slave: works },
    {
      way: "has overlapping runs that succeed",
      fields: { schedule: "*/5 * * * * *", concurrent: true },
      slave: endsWith({ state: "TASK_FINISHED" }, 50),
    },
  ])("that $way is healthy", async ({ fields, slave }) => {
    behaviour = slave;
    await cluster.chronos.post({ ...job, ...fields });
    await pass(120);
    const row = jobRow(await chronosOf(cluster.api).status("subject"));
    expect(row.state).toMatch(/running/);
    expect(home({ jobs: [row] })).toEqual([]);
  });

  it("that Chronos disables for its failures keeps failing until it is disabled by hand", async () => {
    const first = await SimulatedChronos.start(undefined, { disableAfter: 1 });
    await first.post(job);
    await first.update(await first.run("subject"), "TASK_FAILED");
    const { client } = await serve(await first.failOver());
    expect(jobRow(await client.status("subject"))).toMatchObject({ isDisabled: true, verdict: "failing" });
    await client.setDisabled("subject", true);
    expect(jobRow(await client.status("subject"))).toMatchObject({ verdict: "stopped" });
  });

  it("that succeeds is healthy everywhere", async () => {
    behaviour = endsWith({ state: "TASK_FINISHED" });
    await cluster.chronos.post(job);
    expect(await cluster.run(addRun, "subject", "--wait")).toMatchObject({ code: 0 });
    expect(await status("jobs")).toEqual({ what: "jobs", ok: true, text: "1, none failing", overall: "healthy" });
    expect(home({ jobs: [jobRow(await chronosOf(cluster.api).status("subject"))] })).toEqual([]);
  });
});
