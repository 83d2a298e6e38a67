import type { Canary } from "@drover/lib/marathon/canary-types";
import type { App } from "@drover/lib/marathon/types";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Definition } from "../../operations/workloads/definition";
import { marathonApp, marathonGroup } from "../../plugins/drover/resources/marathon-workload";
import type { SimulatedTask } from "../../services/marathon/test/simulated-mesos";
import { addApps } from "../commands/apps";
import { addDeploy } from "../commands/deploy";
import { addPromote } from "../commands/promote";
import { addRestart } from "../commands/restart";
import { addRollback } from "../commands/rollback";
import { addScale } from "../commands/scale";
import { addShow } from "../commands/show";
import { canaryFindings } from "../status/services";
import { SimulatedCluster, secretsKey } from "../test/simulated-cluster";
import { readServices } from "./find";

let cluster: SimulatedCluster;
/** Runs before each simulated second. */
let everySecond: () => Promise<unknown> | unknown;

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
vi.mock("../cluster/cluster", () => ({
  withClusterApi: (_: string, work: (api: unknown) => unknown) => work(cluster.api),
}));
vi.mock("@drover/lib/remote/marathon", () => ({
  withMarathon: (_: unknown, work: (api: unknown) => unknown) => work(cluster.api),
}));
vi.mock("node:timers/promises", () => ({ setTimeout: () => tick() }));

let lastTick = Promise.resolve();

/** Lets a second pass. Tasks exit when they are killed, or if their command is "crash". */
function tick(): Promise<void> {
  const next = lastTick.then(async () => {
    const { mesos } = cluster.marathon;
    await everySecond();
    for (const task of mesos.inState("TASK_KILLING")) mesos.update(task, "TASK_KILLED");
    for (const task of running("crash")) {
      cluster.sandboxes[`${task.id}/stderr`] = "no such table\n";
      mesos.update(task, "TASK_FAILED", { message: "Command exited with status 3" });
    }
    await cluster.marathon.advance(1);
  });
  lastTick = next.catch(() => {});
  return next;
}

async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) await tick();
}

const app = (cmd: string, fields: object = {}) => ({ id: "web", cmd, cpus: 0.1, instances: 2, ...fields });
const deploy = (content: unknown, ...options: string[]) => cluster.run(addDeploy, cluster.file(content), ...options);
const canary = ["--canary", "1", "--watch", "5", "--timeout", "20"];
const blockVolume = { external: { name: "data", provider: "dvdi", options: { "dvdi/driver": "drover" } } };
const held = [...canary, "--no-promote"];
const commands = (): unknown[] => cluster.marathon.mesos.live.map(({ info }) => info.command?.value).sort();
const running = (command: string): SimulatedTask[] =>
  cluster.marathon.mesos.inState("TASK_RUNNING").filter(({ info }) => info.command?.value === command);
const idsOf = (command: string): string[] => running(command).map(({ id }) => id);
const stored = async (id = "web"): Promise<App> =>
  (await cluster.marathon.ok("GET", `/v2/apps/${id}?embed=apps.canary`)).app;
const newest = async (): Promise<Canary | undefined> =>
  (await cluster.marathon.ok("GET", "/v2/canaries")).canaries.at(-1);

/** Reports as a proxy does, once the canary is up. */
async function report(proxy: string, errors: number, requests: number, appId = "/web"): Promise<void> {
  const { version, state = "starting" } = (await newest()) ?? {};
  if (state === "starting") return;
  const released = (await stored(appId.slice(1))).tasks?.flatMap(({ id, state }) =>
    state === "TASK_KILLING" ? id : [],
  );
  const traffic = { canary: { requests, errors }, old: { requests: 2 * requests, errors: 0 } };
  await cluster.marathon.ok("PUT", `/v2/proxies/${proxy}`, {
    run: proxy,
    released,
    canaries: [{ appId, version, ...traffic }],
  });
}

let old: string[];
beforeEach(async () => {
  everySecond = () => {};
  cluster = await SimulatedCluster.start();
  await deploy(app("old"));
  old = idsOf("old");
});

/** The tasks and the definition are those from before the release. */
async function expectOldVersion(): Promise<void> {
  // A kill waits for a proxy that has stopped reporting.
  await pass(14);
  expect([commands(), idsOf("old"), (await stored()).cmd]).toEqual([["old", "old"], old, "old"]);
}

describe("a canary", () => {
  it("is promoted after the watch time, and keeps its instance", async () => {
    let first: string[] = [];
    const seen = new Set<string>();
    everySecond = async () => {
      await report("core", 0, 10);
      if ((await newest())?.state !== "watching") return;
      first = idsOf("new");
      seen.add(String([commands(), (await stored()).cmd]));
    };
    const { code, stderr } = await deploy(app("new"), ...canary);
    expect(stderr).toContain(
      "web: the canary has passed, 0 of 10 requests failed; old version: 0 of 20 requests failed",
    );
    expect([code, [...seen], commands()]).toEqual([0, ["new,old,old,old"], ["new", "new"]]);
    expect(idsOf("new")).toContain(first[0]);
    expect(await stored()).not.toHaveProperty("canary");
  });

  it("is removed for the errors that all proxies count together", async () => {
    everySecond = () => Promise.all([report("core", 2, 10), report("slave", 2, 10)]);
    const { code, stderr } = await deploy(app("new"), ...canary);
    expect(stderr).toContain("the canary of web was removed: 4 of 20 requests failed (20%); old version: 0 of 40");
    expect(code).toBe(1);
    await expectOldVersion();
  });

  it("passes on its health without requests, with a warning", async () => {
    const { code, stderr } = await deploy(app("new"), ...canary);
    expect(stderr).toContain("warning: the canary of web got no HTTP requests");
    expect([code, commands()]).toEqual([0, ["new", "new"]]);
  });

  it.each([
    ["crashes", app("crash"), /a task of web failed: Command exited with status 3\n.*\n {2}no such table/],
    ["does not fit", app("new", { cpus: 1e6 }), /not up after 20 s: no slave has 1000000 cpus free/],
    [
      "never passes a health check that the old version lacks",
      app("new", { healthChecks: [{ protocol: "MESOS_HTTP" }] }),
      /not up after 20 s: awaiting the first successful health check/,
    ],
  ])("that %s is removed, and the app stays healthy", async (_, definition, reason) => {
    expect(await deploy(definition, ...canary)).toMatchObject({ code: 1, stderr: expect.stringMatching(reason) });
    await expectOldVersion();
    expect(await stored()).not.toHaveProperty("lastTaskFailure");
    expect(JSON.parse((await cluster.run(addApps, "--json")).stdout)).toMatchObject([
      { state: "healthy", canary: { state: "failed" } },
    ]);
  });

  it("starts while the old version waits for resources", async () => {
    await deploy(app("old", { constraints: [["hostname", "UNIQUE"]] }));
    await cluster.run(addScale, "web", "3", "--timeout", "2");
    expect(await deploy(app("new"), ...canary)).toMatchObject({ code: 0 });
    expect(commands()).toEqual(["new", "new"]);
  });

  it("keeps the old version until its promotion, whenever the leader fails", async () => {
    for (const second of [0, 1, 2, 4, 6, 7, 8, 9, 10]) {
      const [before, command] = [cluster.marathon.mesos.live.map(({ id }) => id), `version ${second}`];
      let left = second;
      everySecond = async () => {
        if (left-- === 0) await cluster.marathon.failOver();
        const live = cluster.marathon.mesos.inState("TASK_RUNNING").map(({ id }) => id);
        if ((await stored()).cmd !== command) expect(live).toEqual(expect.arrayContaining(before));
        expect(live.length).toBeGreaterThanOrEqual(2);
      };
      expect(await deploy(app(command), ...canary)).toMatchObject({ code: 0 });
      expect(commands()).toEqual([command, command]);
    }
  });

  it("is skipped by a first deployment, and by one that replaces no instance", async () => {
    for (const definition of [app("other", { id: "other", instances: 1 }), app("old"), app("old", { instances: 3 })]) {
      expect(await deploy(definition, ...held)).toMatchObject({
        code: 0,
        stderr: expect.stringContaining("no canary"),
      });
    }
    expect([commands(), await newest()]).toEqual([["old", "old", "old", "other"], undefined]);
  });

  it("is only described by --dry-run", async () => {
    const { stdout, stderr } = await deploy(app("new"), ...canary, "--dry-run");
    expect(stdout).toContain("canary: 1 of web, watched for 5 s");
    expect(stderr).toContain("warning: requests to web by service name or service port pass as TCP");
    await expectOldVersion();
  });

  it.each([
    [
      "gains a block volume",
      { container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", ...blockVolume }] } },
    ],
    ["must run only once", { labels: { MARATHON_SINGLE_INSTANCE_APP: "true" } }],
  ])("is rejected for an app that %s", async (_, fields) => {
    const { stderr } = await deploy(app("new", { instances: 1, ...fields }), ...canary);
    expect(stderr).toMatch(/web cannot have a canary: .*\nNothing was changed/);
    await expectOldVersion();
  });

  it("needs a cluster that has canaries", async () => {
    const { marathon } = cluster.api;
    const call = marathon.call.bind(marathon);
    vi.spyOn(marathon, "call").mockImplementation((method, path, options) =>
      call(method, path.replace("canaries", "none"), options),
    );
    expect((await deploy(app("new"), ...canary)).stderr).toContain("has no canaries yet. Update it with: drover up");
    await expectOldVersion();
    expect(await deploy(app("new"), "--roll-back")).toMatchObject({ code: 0 });
    expect(await cluster.run(addRollback, "web")).toMatchObject({ code: 0 });
  });
});

describe("after its command was killed, a canary", () => {
  beforeEach(async () => {
    await cluster.marathon.ok("PUT", "/v2/canaries", { apps: [app("new")], instances: 1, watchSeconds: 5 });
    await pass(3);
  });

  it("is never promoted by Marathon, and the same command continues with it", async () => {
    await pass(20);
    const [instance] = idsOf("new");
    expect(commands()).toEqual(["new", "old", "old"]);
    expect(await deploy(app("new"), ...canary)).toMatchObject({ code: 0 });
    expect(idsOf("new")).toEqual([instance, expect.any(String)]);
  });

  it("is removed if it was not meant to wait", async () => {
    const settings = { instances: 1, watchSeconds: 5, promoteWithinSeconds: 10 };
    await cluster.marathon.ok("PUT", "/v2/canaries", { apps: [app("new")], ...settings });
    await pass(10);
    await expectOldVersion();
    expect((await stored()).canary?.reason).toContain("did not promote it within 10 s");
  });

  it("is removed by a new leader, and the next rollback leaves the old version alone", async () => {
    await cluster.marathon.failOver();
    await pass(1);
    await report("core", 9, 9);
    await expectOldVersion();
    await cluster.marathon.failOver();
    expect((await cluster.run(addApps)).stdout).toContain("canary removed: 9 of 9 requests failed");
    expect((await cluster.run(addPromote, "web")).stderr).toContain("the canary of web was removed: 9 of 9");
    expect((await cluster.run(addRollback, "web")).stderr).toContain("had already been removed");
    await expectOldVersion();
    expect(await stored()).not.toHaveProperty("canary");
  });
});

describe("a canary that is waiting", () => {
  beforeEach(async () => {
    expect(await deploy(app("new"), ...held)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("drover promote web"),
    });
  });

  it("is shown beside the old version, whose definition is the one that is exported", async () => {
    expect((await cluster.run(addApps)).stdout).toMatch(/web +- +2 +2 .*\n +canary 1 of 1 up, awaiting promotion/);
    const { services } = await readServices(cluster.api);
    expect(canaryFindings(services, Date.now())).toMatchObject([
      { isWarning: true, text: expect.stringContaining("web: canary 1 of 1") },
    ]);
    const shown = JSON.parse((await cluster.run(addShow, "web")).stdout);
    expect([shown.cmd, shown.canary]).toEqual(["old", undefined]);
    expect(JSON.stringify(await cluster.marathon.ok("GET", "/v2/apps/web"))).not.toMatch(/"canary"|"ready"/);
  });

  it("survives scaling and a new leader, and its promotion keeps the new size", async () => {
    expect(await cluster.run(addScale, "web", "3")).toMatchObject({ code: 0 });
    await cluster.marathon.failOver();
    await pass(2);
    expect(commands()).toEqual(["new", "old", "old", "old"]);
    expect(await cluster.run(addPromote, "web")).toMatchObject({ code: 0 });
    expect(commands()).toEqual(["new", "new", "new"]);
    await cluster.run(addRollback, "web");
    expect(commands()).toEqual(["old", "old", "old"]);
  });

  it("has both versions' lost instances replaced by their own version", async () => {
    for (const task of [running("old")[0], running("new")[0]])
      cluster.marathon.mesos.update(task as SimulatedTask, "TASK_GONE");
    await pass(8);
    expect([commands(), (await newest())?.state]).toEqual([["new", "old", "old"], "passed"]);
  });

  it.each([
    ["a rollback", () => cluster.run(addRollback, "web")],
    ["a deployment of the old file", () => deploy(app("old"))],
    ["later errors", () => report("slave", 50, 100)],
  ])("is removed by %s", async (_, act) => {
    await act();
    await expectOldVersion();
  });

  it.each([
    ["another definition", () => deploy(app("third")), ["third", "third"]],
    ["another canary", () => deploy(app("third"), ...held), ["old", "old", "third"]],
    ["its own file without --canary", () => deploy(app("new")), ["new", "new"]],
    ["a restart", () => cluster.run(addRestart, "web"), ["old", "old"]],
    ["scaling to 0", () => cluster.run(addScale, "web", "0"), []],
    ["the app's removal", () => cluster.marathon.ok("DELETE", "/v2/apps/web"), []],
  ])("ends with %s", async (_, act, expected) => {
    await act();
    await pass(4);
    expect(commands()).toEqual(expected);
  });
});

describe("a canary of several apps", () => {
  const shop = (web: string, worker: string, ...more: object[]) => ({
    id: "/shop",
    apps: [app(web, { instances: 1 }), app(worker, { id: "worker", instances: 1 }), ...more],
  });
  const others = (): unknown[] => commands().filter((command) => command !== "old");
  const cache = app("cache", { id: "cache", instances: 1 });
  const onVolume = (command: string, volume: object) =>
    app(command, {
      id: "db",
      instances: 1,
      role: "shop",
      container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", ...volume }] },
    });

  it("is removed as a whole, after the new apps were deployed", async () => {
    await deploy(shop("a1", "b1"));
    const { stderr } = await deploy(shop("a2", "crash", cache), ...canary);
    expect(stderr).toContain("New, and still deployed: shop/cache.");
    await pass(4);
    expect(others()).toEqual(["a1", "b1", "cache"]);
  });

  it("takes the new apps with it under --roll-back", async () => {
    await deploy(shop("a1", "b1"));
    expect((await deploy(shop("a2", "crash", cache), ...canary, "--roll-back")).stderr).toContain("rolled back");
    await pass(4);
    expect(others()).toEqual(["a1", "b1"]);
  });

  it("runs a migration once, and the apps that depend on it afterwards", async () => {
    const healthChecks = [{ protocol: "COMMAND", command: { value: "test -e done" } }];
    const release = (version: number, checks: object[]) => [
      app(`web ${version}`, { id: "site", instances: 1, dependencies: ["migrate"] }),
      app(`migrate ${version}`, { id: "migrate", instances: 1, portDefinitions: [], healthChecks: checks }),
    ];
    await deploy(release(1, []));
    let [left, during] = [12, [] as unknown[]];
    everySecond = () => {
      if (left-- !== 0) return;
      during = others();
      for (const task of running("migrate 2")) cluster.marathon.mesos.update(task, "TASK_RUNNING", { healthy: true });
    };
    expect(await deploy(release(2, healthChecks), ...held, "--canary", "2")).toMatchObject({ code: 0 });
    expect(during).toEqual(["migrate 1", "migrate 2", "web 1"]);
    expect(others()).toEqual(["migrate 1", "migrate 2", "web 1", "web 2", "web 2"]);
  });

  it("rejects a new app that depends on a changed one", async () => {
    const { stderr } = await deploy([app("new"), { ...cache, dependencies: ["web"] }], ...canary);
    expect(stderr).toContain("cache is new, so it would start before the canary of its dependency web");
    await expectOldVersion();
  });

  it("is promoted as a whole, by the name of its group", async () => {
    await deploy(shop("a1", "b1"));
    await deploy(shop("a2", "b2"), ...held);
    expect(await cluster.run(addPromote, "shop")).toMatchObject({ code: 0 });
    expect(others()).toEqual(["a2", "b2"]);
  });

  it.each([
    ["persistent", { persistent: { size: 10 } }],
    ["block", blockVolume],
  ])("changes nothing if an app with a %s volume would change, but may include it", async (kind, volume) => {
    expect(await deploy(shop("a1", "b1", onVolume("db1", volume)))).toMatchObject({ code: 0 });
    const { stderr } = await deploy(shop("a2", "b1", onVolume("db2", volume), cache), ...canary);
    expect(stderr).toContain(`shop/db cannot have a canary: two versions cannot share its ${kind} volume`);
    expect(others()).toEqual(["a1", "b1", "db1"]);
    expect(await deploy(shop("a2", "b1", onVolume("db1", volume)), ...canary)).toMatchObject({ code: 0 });
    expect(others()).toEqual(["a2", "b1", "db1"]);
  });

  it("rejects a changed pod, and deploys jobs only after the promotion", async () => {
    const pod = (shell: string) => ({
      id: "pair",
      containers: [{ name: "main", resources: { cpus: 0.1 }, exec: { command: { shell } } }],
    });
    const job = { name: "nightly", command: "true", schedule: "R/2099-01-01T00:00:00Z/P1D" };
    const jobs = () => cluster.api.request<unknown[]>("chronos", "/v1/scheduler/jobs");
    await deploy(pod("p1"));
    expect((await deploy([app("new"), pod("p2")], ...canary)).stderr).toContain("the pod pair cannot have a canary");
    expect((await deploy([app("new"), job], ...held)).stderr).toContain("the job nightly cannot wait");
    await deploy([app("crash"), job], ...canary);
    expect(await jobs()).toEqual([]);
    await deploy([app("new"), pod("p1"), job], ...canary);
    expect([commands(), await jobs()]).toMatchObject([["new", "new", "p1"], [{ name: "nightly" }]]);
  });
});

describe("--roll-back", () => {
  const rollBack = ["--roll-back", "--timeout", "10"];

  it("keeps the old tasks of a release that never started, and removes its new apps", async () => {
    const added = { id: "/shop", apps: [app("added", { id: "added" })] };
    const { code, stderr } = await deploy([app("new", { cpus: 1e6 }), added], ...rollBack);
    expect(stderr).toMatch(/web is not up after 10 s: .*cpus free.*\nThe change was rolled back.$/);
    expect(code).toBe(1);
    await expectOldVersion();
    expect((await cluster.marathon.call("GET", "/v2/groups/shop")).status).toBe(404);
  });

  it("restores apps and pods whose deployments have ended", async () => {
    const pod = (shell: string) => ({
      id: "pair",
      containers: [{ name: "main", resources: { cpus: 0.1 }, exec: { command: { shell } } }],
    });
    await deploy(pod("p1"));
    expect(await deploy([app("crash", { instances: 3 }), pod("p2")], ...rollBack)).toMatchObject({ code: 1 });
    expect(commands()).toEqual(["old", "old", "p1"]);
  });

  it("leaves alone what somebody else has deployed meanwhile", async () => {
    let left = 3;
    everySecond = () => left-- === 0 && cluster.marathon.ok("PUT", "/v2/apps/web?force=true", app("theirs"));
    expect(await deploy(app("new", { cpus: 1e6 }), ...rollBack)).toMatchObject({ code: 1 });
    await pass(8);
    expect(commands()).toEqual(["theirs", "theirs"]);
  });
});

describe("a declared", () => {
  const inputs = (definition: Definition, more: object = {}) => ({
    ...{ core: [], definition, secrets: {}, timeoutSeconds: 20, rollBack: false },
    ...{ canary: { instances: 1, watchSeconds: 5 }, ...more },
  });
  const quiet = () => {};
  const group = (...members: object[]) => ({ id: "shop", apps: members });
  const [web, extra] = [(cmd: string) => app(cmd, { instances: 1 }), app("extra", { id: "extra", instances: 1 })];

  it("app's update fails with its canary, or leaves it waiting", async () => {
    await expect(marathonApp.update(inputs(app("old")), inputs(app("crash")), quiet)).rejects.toThrow("was removed");
    await expectOldVersion();
    const waiting = inputs(app("new"), { canary: { instances: 2, watchSeconds: 5, promote: false } });
    await marathonApp.update(inputs(app("old")), waiting, quiet);
    expect(commands()).toEqual(["new", "new", "old", "old"]);
    await marathonApp.update(waiting, inputs(app("old")), quiet);
    await expectOldVersion();
  });

  it("app gets no canary for a new secrets key", async () => {
    const sealedWith = (key: string) => inputs(app("old"), { secrets: { TOKEN: "t" }, secretsKey: key });
    await marathonApp.update(sealedWith("the key before a rotation, long enough"), sealedWith(secretsKey), quiet);
    expect([(await stored()).env, await newest()]).toEqual([{ TOKEN: expect.stringMatching(/^sealed:/) }, undefined]);
  });

  it("group loses an app only with the promotion", async () => {
    const first = inputs(group(web("a1"), extra));
    await marathonGroup.create(first, quiet);
    await expect(marathonGroup.update(first, inputs(group(web("crash"))), quiet)).rejects.toThrow("was removed");
    await pass(4);
    expect(commands()).toEqual(["a1", "extra", "old", "old"]);
    await marathonGroup.update(first, inputs(group(web("a2"))), quiet);
    await pass(4);
    expect(commands()).toEqual(["a2", "old", "old"]);
  });

  it("group gets a dropped app back when it is rolled back", async () => {
    const plain = { canary: undefined, rollBack: true };
    const first = inputs(group(web("a1"), extra), plain);
    await marathonGroup.create(first, quiet);
    await expect(marathonGroup.update(first, inputs(group(web("crash")), plain), quiet)).rejects.toThrow("rolled back");
    expect(commands()).toEqual(["a1", "extra", "old", "old"]);
  });
});
