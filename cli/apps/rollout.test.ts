import { beforeEach, describe, expect, it, vi } from "vitest";
import type { SimulatedTask } from "../../services/marathon/test/simulated-mesos";
import { addDeploy } from "../commands/deploy";
import { addRestart } from "../commands/restart";
import { addRollback } from "../commands/rollback";
import { addScale } from "../commands/scale";
import { addShow } from "../commands/show";
import { addStop } from "../commands/stop";
import { SimulatedCluster } from "../test/simulated-cluster";

let cluster: SimulatedCluster;

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
vi.mock("../cluster/cluster", () => ({
  withClusterApi: (_: string, work: (api: unknown) => unknown) => work(cluster.api),
}));
// Each poll advances the simulation instead of waiting.
vi.mock("node:timers/promises", () => ({ setTimeout: () => tick() }));

let lastTick = Promise.resolve();

/** Ends the tasks that are being killed, and lets a second pass. Ticks of concurrent polls run one at a time. */
function tick(): Promise<void> {
  lastTick = lastTick.then(async () => {
    const { mesos } = cluster.marathon;
    for (const task of mesos.inState("TASK_KILLING")) mesos.update(task, "TASK_KILLED");
    await cluster.marathon.advance(1);
  });
  return lastTick;
}

beforeEach(async () => {
  cluster = await SimulatedCluster.start();
});

const app = (id: string, fields: object = {}) => ({ id, cmd: "one", cpus: 0.1, portDefinitions: [], ...fields });
const unplaceable = { cmd: "two", cpus: 1e6 };
const briefly = ["--timeout", "5"];
const deploy = (content: unknown, ...options: string[]) => cluster.run(addDeploy, cluster.file(content), ...options);
const commands = (): unknown[] => cluster.marathon.mesos.live.map(({ info }) => info.command?.value).sort();

describe("after one of several apps fails to deploy", () => {
  it.each([
    ["the advised rollback", () => cluster.run(addRollback, "b"), "one"],
    ["its corrected file", () => deploy(app("b", { cmd: "three" })), "three"],
  ])("%s repairs it", async (_, repair, command) => {
    await deploy([app("a"), app("b")]);
    const { stderr } = await deploy([app("a", { cmd: "new" }), app("b", unplaceable)], ...briefly);
    expect(stderr).toMatch(/drover rollback b$/);
    expect(await repair()).toMatchObject({ code: 0 });
    expect(commands()).toEqual(["new", command]);
  });

  it("another app's unfinished rollout continues, and can be rolled back too", async () => {
    await deploy([app("a"), app("b")]);
    await deploy([app("a", unplaceable), app("b", unplaceable)], ...briefly);
    expect(await cluster.run(addRollback, "b")).toMatchObject({ code: 0 });
    expect(await cluster.api.marathon.deployments()).toMatchObject([{ affectedApps: ["/a"] }]);
    expect(await cluster.run(addRollback, "a")).toMatchObject({ code: 0 });
    expect(commands()).toEqual(["one", "one"]);
  });

  describe("an app that depends on it", () => {
    const dependent = app("a", { cmd: "new", dependencies: ["/b"] });
    beforeEach(async () => {
      await deploy([app("a"), app("b")]);
      await deploy([dependent, app("b", unplaceable)], ...briefly);
    });

    it("keeps its tasks after a rollback, with a warning", async () => {
      expect((await cluster.run(addRollback, "b")).stderr).toContain("To update it, run: drover restart a");
      expect(commands()).toEqual(["one", "one"]);
    });

    it("is updated when all files are deployed again", async () => {
      expect(await deploy([dependent, app("b", { cmd: "three" })])).toMatchObject({ code: 0 });
      expect(commands()).toEqual(["new", "three"]);
    });
  });
});

it("resumes a stalled rollout one replica at a time", async () => {
  const replicas = (first: object, rest: object) => [
    app("a", first),
    app("b", { ...rest, dependencies: ["/a"] }),
    app("c", { ...rest, dependencies: ["/b"] }),
  ];
  await deploy(replicas({}, {}));
  await deploy(replicas(unplaceable, { cmd: "new" }), ...briefly);
  const { marathon } = cluster.api;
  const restart = marathon.restartApp.bind(marathon);
  const concurrent: number[] = [];
  vi.spyOn(marathon, "restartApp").mockImplementation(async (...args) => {
    concurrent.push((await marathon.deployments()).length);
    return restart(...args);
  });
  expect(await deploy(replicas({ cmd: "new" }, { cmd: "new" }))).toMatchObject({ code: 0 });
  expect([concurrent, commands()]).toEqual([
    [0, 0],
    ["new", "new", "new"],
  ]);
});

it("advises a rollback only after a change of the configuration", async () => {
  const web = app("web", { instances: 0, cpus: 1e6 });
  await deploy({ ...web, cmd: "earlier" });
  await deploy(web);
  const lastLine = async (result: Promise<{ stderr: string }>) => (await result).stderr.split("\n").at(-1);
  expect(await lastLine(cluster.run(addScale, "web", "1", ...briefly))).toBe(
    "Marathon keeps trying. To undo this, run: drover scale web 0",
  );
  expect(await lastLine(cluster.run(addRestart, "web", ...briefly))).toBe("Marathon keeps trying.");
  expect(await lastLine(deploy({ ...web, instances: 2 }, ...briefly))).toMatch(
    /did not change the app's configuration/,
  );
  expect(await lastLine(cluster.run(addRollback, "web", ...briefly))).toMatch(/drover show web --versions$/);
});

it("prints addresses in the order of the file, not of completion", async () => {
  let release = (): void => {};
  const secondIsRouted = new Promise<void>((resolve) => {
    release = resolve;
  });
  const getPublic = async (address: string) => {
    if (address.includes("second")) setImmediate(release);
    else await secondIsRouted;
    return { status: 200, body: "" };
  };
  Object.assign(cluster.api, { getPublic, endpoints: { ...cluster.api.endpoints, frontDoor: "https://cluster.test" } });
  const { stdout } = await deploy(["first", "second"].map((id) => app(id, { portDefinitions: [{ port: 0 }] })));
  expect(stdout).toBe("https://first.cluster.test\nhttps://second.cluster.test\n");
});

describe("a pod", () => {
  const pod = (shell: string, cpus = 0.1) => ({
    id: "pair",
    containers: ["main", "side"].map((name) => ({ name, resources: { cpus }, exec: { command: { shell } } })),
  });
  const taskIds = (): string[] => cluster.marathon.mesos.live.map(({ id }) => id);

  it("is scaled, restarted and rolled back like an app", async () => {
    await deploy(pod("one"));
    await deploy(pod("two"));
    const first = taskIds();
    expect((await cluster.run(addScale, "pair", "2")).stderr).toContain("pair is up, 2 of 2 running");
    expect(taskIds()).toEqual(expect.arrayContaining(first));
    const scaled = taskIds();
    expect(await cluster.run(addRestart, "pair")).toMatchObject({ code: 0 });
    expect(taskIds().filter((id) => !scaled.includes(id))).toHaveLength(4);
    expect(await cluster.run(addRollback, "pair")).toMatchObject({ code: 0 });
    expect(commands()).toEqual(["one", "one", "one", "one"]);
    const { stdout } = await cluster.run(addShow, "pair", "--versions");
    expect(stdout).toMatch(/shell\n.*\(restarted\)\n.*scaling.instances\n.*shell\n.*oldest/);
  });

  it("continues its rollout when a change of another pod cancels their deployment", async () => {
    const group = (shell: string, cpus?: number) => ({
      id: "/shop",
      pods: ["a", "b"].map((id) => ({ ...pod(shell, cpus), id })),
    });
    await deploy(group("one"));
    await cluster.marathon.ok("PUT", "/v2/groups/shop", group("two", 1e6));
    expect(await cluster.run(addRollback, "shop/a")).toMatchObject({ code: 0 });
    expect(await cluster.api.marathon.deployments()).toMatchObject([{ affectedPods: ["/shop/b"] }]);
  });

  it("records the container that failed, although the other one ends last", async () => {
    await deploy(pod("one"));
    const { mesos } = cluster.marathon;
    const [main, side] = mesos.live as [SimulatedTask, SimulatedTask];
    mesos.update(main, "TASK_FAILED", { message: "Command exited with status 3" });
    await cluster.marathon.advance(1);
    await cluster.marathon.failOver();
    mesos.update(side, "TASK_KILLED");
    await cluster.marathon.advance(1);
    expect((await cluster.marathon.ok("GET", "/v2/pods/pair::status")).terminationHistory).toMatchObject([
      {
        message: "container main: Command exited with status 3",
        containers: [{ containerId: main.id, lastKnownState: "TASK_FAILED" }],
      },
    ]);
  });
});

describe.each([
  ["an app", app("web", { instances: 2 })],
  [
    "a pod",
    {
      id: "web",
      scaling: { kind: "fixed", instances: 2 },
      containers: [{ name: "main", resources: { cpus: 0.1 }, exec: { command: { shell: "one" } } }],
    },
  ],
])("stopping one instance of %s", (_, definition) => {
  const taskIds = (): string[] => cluster.marathon.mesos.live.map(({ id }) => id);
  const shortId = (taskId = ""): string => /instance-(.{4})/.exec(taskId)?.[1] ?? "";
  beforeEach(() => deploy(definition).then(() => {}));

  it("replaces it, and leaves the other one alone", async () => {
    const [stopped, kept] = taskIds();
    expect(await cluster.run(addStop, "web", "--instance", shortId(stopped))).toMatchObject({ code: 0, stdout: "" });
    expect(taskIds()).toEqual([kept, expect.not.stringContaining(stopped ?? "")]);
  });

  it("lowers the number of instances with --scale", async () => {
    const [stopped, kept] = taskIds();
    const { stderr } = await cluster.run(addStop, "web", "--instance", `slave-000/${shortId(stopped)}`, "--scale");
    expect([stderr, taskIds()]).toEqual([expect.stringContaining("web is up, 1 of 1 running"), [kept]]);
  });

  it.each([
    [[], /choose one of slave-000\/\w{4}, slave-000\/\w{4} with --instance/],
    [["--instance", "nope"], /web has no instance nope. Its instances are: slave-000/],
    [["--instance", "slave-000"], /slave-000 matches several instances/],
  ])("stops nothing with the options %j", async (options, message) => {
    const before = taskIds();
    expect(await cluster.run(addStop, "web", ...options)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(message),
    });
    await tick();
    expect(taskIds()).toEqual(before);
  });
});
