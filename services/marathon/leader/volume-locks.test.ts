import { verdictOf } from "@drover/lib/verdict/verdict";
import fc from "fast-check";
import { afterEach, describe, expect, it, vi } from "vitest";
import { probeTcp } from "../health/probe";
import { SimulatedMarathon } from "../test/simulated-marathon";
import type { SimulatedTask } from "../test/simulated-mesos";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));
vi.mock("../health/probe", () => ({ probeTcp: vi.fn(async () => {}) }));

const external = (name: string, driver = "rexray", shared = false): object => ({
  docker: { image: "db" },
  volumes: [
    { containerPath: "/data", external: { name, provider: "dvdi", options: { "dvdi/driver": driver }, shared } },
  ],
});
const parameters = (given: Record<string, string>): object => ({
  docker: { image: "db", parameters: Object.entries(given).map(([key, value]) => ({ key, value })) },
});
const byDriver = (name: string): object => parameters({ "volume-driver": "drover", volume: `${name}:/data` });
const noVolume = { docker: { image: "db" } };

const declarations: Record<string, object> = {
  "an external volume": external("vol-a"),
  "a shared external volume": external("vol-a", "drover", true),
  "the volume-driver parameter": byDriver("VOL-A"),
  "the mount parameter": parameters({ mount: "source=vol-a,target=/data,volume-driver=rexray" }),
  "a volume name without a driver": parameters({ volume: "vol-a:/data" }),
};

let marathon: SimulatedMarathon;
/** Launches that happened while another running container had the same volume. */
let overlaps: string[];

const volumeOf = ({ info }: SimulatedTask): string | undefined =>
  /vol-[a-z]\b/.exec(JSON.stringify(info.container).toLowerCase())?.[0];

async function start(...apps: object[]): Promise<SimulatedTask> {
  marathon = await SimulatedMarathon.start();
  overlaps = [];
  marathon.mesos.onLaunch = (task) => {
    const holder = marathon.mesos.live.find((other) => volumeOf(task) && volumeOf(other) === volumeOf(task));
    if (holder) overlaps.push(`${task.id} overlapped with ${holder.id}`);
  };
  await marathon.ok("PUT", "/v2/apps", apps);
  await marathon.settle();
  return marathon.mesos.live[0] as SimulatedTask;
}
afterEach(() => marathon?.close());

type Operation = (app: object, task: SimulatedTask) => Promise<unknown>;
const redeploy = (version: string) => marathon.ok("PUT", "/v2/apps/db?force=true", { env: { VERSION: version } });
const restart = () => marathon.ok("POST", "/v2/apps/db/restart?force=true");

const operations: Record<string, Operation> = {
  restart,
  redeploy: () => redeploy(String(Date.now())),
  rollback: async () => {
    const { deploymentId } = await redeploy("bad");
    await marathon.advance(3);
    await marathon.call("DELETE", `/v2/deployments/${deploymentId}`);
  },
  "forced deployment": async () => {
    await redeploy("first");
    await marathon.advance(3);
    await redeploy("second");
  },
  "task kill": () => marathon.ok("DELETE", "/v2/apps/db/tasks"),
  "task kill with wipe": () => marathon.ok("DELETE", "/v2/apps/db/tasks?wipe=true"),
  "scaling down and up": async () => {
    await marathon.ok("PUT", "/v2/apps/db?force=true", { instances: 0 });
    await marathon.advance(3);
    await marathon.ok("PUT", "/v2/apps/db?force=true", { instances: 1 });
  },
  "drain by Marathon": async (_, task) => {
    marathon.mesos.agents.delete(task.agentId);
    await marathon.ok("PUT", `/v2/leaving-agents/${task.agentId}`);
    await marathon.advance(3);
    marathon.mesos.agents.add(task.agentId);
  },
  "drain by Mesos": async (_, task) => marathon.mesos.update(task, "TASK_KILLING", { reason: "REASON_AGENT_DRAINING" }),
  "removing and recreating the app": async (app) => {
    await marathon.ok("DELETE", "/v2/apps/db");
    await marathon.advance(1);
    await marathon.ok("POST", "/v2/apps?force=true", app);
  },
  "leader failover during a restart": async () => {
    await restart();
    await marathon.advance(3);
    await marathon.failOver();
  },
};

/** The killed task is still stopping, so it is the only one; once it exits, one successor runs. */
async function expectHandover(first: SimulatedTask): Promise<void> {
  await marathon.advance(8);
  expect(marathon.mesos.live.map(({ id, state }) => [id, state])).toEqual([[first.id, "TASK_KILLING"]]);
  await marathon.settle();
  expect(marathon.mesos.live.map(({ state }) => state)).toEqual(["TASK_RUNNING"]);
  expect(overlaps).toEqual([]);
}

describe.each(Object.entries(declarations))("with %s, the successor waits for the old task to exit", (_, container) => {
  const app = { id: "/db", container };

  it.each(Object.entries(operations))("after %s", async (_, operate) => {
    const first = await start(app);
    await operate(app, first);
    await expectHandover(first);
  });

  it("after another app takes the volume over, across a leader failover", async () => {
    const first = await start(app);
    await marathon.ok("DELETE", "/v2/apps/db");
    await marathon.ok("POST", "/v2/apps", { id: "/renamed", container: external("Vol-A") });
    await marathon.advance(3);
    await marathon.failOver();
    await expectHandover(first);
  });
});

it("the successor of a task that failed Marathon's health check waits for it to exit", async () => {
  const check = { protocol: "TCP", gracePeriodSeconds: 0, intervalSeconds: 2, timeoutSeconds: 1 };
  const app = { id: "/db", container: external("vol-a"), portDefinitions: [{ port: 0 }], healthChecks: [check] };
  const first = await start(app);
  vi.mocked(probeTcp).mockRejectedValue(new Error("refused"));
  await marathon.advance(8);
  vi.mocked(probeTcp).mockReset();
  await expectHandover(first);
});

describe("when the holder's agent has not reregistered with a new master", () => {
  async function loseAgent(): Promise<SimulatedTask> {
    const first = await start({ id: "/db", container: external("vol-a") });
    marathon.mesos.agents.delete(first.agentId);
    marathon.mesos.recoveredAgents.add(first.agentId);
    return first;
  }
  const kill = () => marathon.ok("DELETE", "/v2/apps/db/tasks");

  it("a killed task is replaced after a grace period, and killed again if it returns", async () => {
    const first = await loseAgent();
    await kill();
    await marathon.advance(25);
    expect(marathon.mesos.live).toEqual([]);
    await marathon.advance(15);
    expect(marathon.mesos.live).toMatchObject([{ state: "TASK_RUNNING" }]);
    marathon.mesos.recoveredAgents.clear();
    await marathon.advance(31);
    expect(first.state).toBe("TASK_KILLING");
  });

  it("a task that is not being killed keeps its volume", async () => {
    const first = await loseAgent();
    await marathon.ok("POST", "/v2/apps", { id: "/repair", container: byDriver("vol-a") });
    await marathon.advance(60);
    expect(marathon.mesos.tasks).toEqual([first]);
  });

  it("the agent's first offer restores the lock for as long as the task is stopping", async () => {
    const first = await loseAgent();
    marathon.mesos.agents.clear();
    await kill();
    await marathon.advance(42);
    marathon.mesos.recoveredAgents.clear();
    marathon.mesos.agents.add(first.agentId);
    await marathon.advance(1);
    marathon.mesos.agents.delete(first.agentId);
    marathon.mesos.agents.add("agent-3");
    await marathon.advance(90);
    await expectHandover(first);
  });

  it("the grace period starts again with each new master", async () => {
    const first = await loseAgent();
    await kill();
    await marathon.advance(25);
    marathon.mesos.driver?.start();
    await marathon.advance(25);
    expect(marathon.mesos.tasks).toEqual([first]);
  });

  it("a stalled master's time does not count", async () => {
    const first = await loseAgent();
    const stall = new Promise<void>((resolve) => setTimeout(resolve, 40_000));
    vi.spyOn(marathon.leader.framework, "reconcileTasks").mockReturnValue(stall);
    await kill();
    await marathon.advance(50);
    expect(marathon.mesos.tasks).toEqual([first]);
  });

  it("time without a master does not count", async () => {
    const first = await loseAgent();
    vi.spyOn(marathon.leader.framework, "reconcileTasks").mockRejectedValue(new Error("not subscribed"));
    await kill();
    await marathon.advance(60);
    expect(marathon.mesos.tasks).toEqual([first]);
  });
});

it.each([
  [0, 0],
  [0, 1],
  [0.5, 0],
  [1, 0],
  [1, 1],
])("a restart finishes with the upgrade strategy %d/%d", async (minimumHealthCapacity, maximumOverCapacity) => {
  const upgradeStrategy = { minimumHealthCapacity, maximumOverCapacity };
  const first = await start({ id: "/db", container: byDriver("vol-a"), upgradeStrategy });
  await restart();
  await expectHandover(first);
});

it("a second app with the same volume waits, and the queue names the volume and its holder", async () => {
  const holder = await start({ id: "/db", container: byDriver("vol-a") });
  await marathon.ok("POST", "/v2/apps", { id: "/repair", container: byDriver("vol-a") });
  await marathon.advance(5);
  const [{ app }, { queue }] = [await marathon.ok("GET", "/v2/apps/repair"), await marathon.ok("GET", "/v2/queue")];
  expect(verdictOf({ ...app, healthChecks: [], readinessChecks: [] }, { queue }).reasons).toMatchObject([
    { text: `waiting for task ${holder.id} of /db to release the block volume vol-a` },
  ]);
  await marathon.ok("PUT", "/v2/apps/db", { instances: 0 });
  await expectHandover(holder);
});

it("only one of two apps that are created together gets the volume", async () => {
  await start({ id: "/other", container: noVolume });
  await marathon.ok(
    "PUT",
    "/v2/apps",
    ["/a", "/b"].map((id) => ({ id, container: byDriver("vol-a") })),
  );
  await marathon.advance(5);
  expect(marathon.mesos.live.filter(volumeOf)).toHaveLength(1);
});

it.each<[string, object]>([
  ["gives the volume up", { container: noVolume }],
  ["takes the other app's volume", { container: byDriver("vol-b") }],
  ["is scaled to zero", { instances: 0 }],
])("a deployment finishes when an app %s in a later step than the one that needs it", async (_, change) => {
  await start({ id: "/a", container: byDriver("vol-a") }, { id: "/b", container: byDriver("vol-b") });
  await marathon.ok("PUT", "/v2/apps", [
    { id: "/a", dependencies: ["/b"], ...change },
    { id: "/b", container: byDriver("vol-a") },
  ]);
  await marathon.settle();
  expect(marathon.mesos.live.find(({ id }) => id.startsWith("b."))).toSatisfy((task) => volumeOf(task) === "vol-a");
  expect(overlaps).toEqual([]);
});

it.each([0, 600])("a task on a dead slave is replaced (expungeAfterSeconds: %d)", async (expungeAfterSeconds) => {
  const unreachableStrategy = { inactiveAfterSeconds: 0, expungeAfterSeconds };
  const first = await start({ id: "/db", container: external("vol-a"), unreachableStrategy });
  marathon.mesos.agents.delete(first.agentId);
  marathon.mesos.update(first, "TASK_UNREACHABLE");
  await marathon.settle();
  expect(marathon.mesos.live.map(({ agentId }) => agentId)).toEqual([...marathon.mesos.agents]);
});

it("a forgotten task that returns holds the volume until it has exited", async () => {
  const first = await start({ id: "/db", container: external("vol-a") });
  marathon.mesos.agents.clear();
  marathon.mesos.update(first, "TASK_UNREACHABLE");
  await marathon.advance(2);
  marathon.mesos.agents.add(first.agentId);
  marathon.mesos.update(first, "TASK_RUNNING");
  await expectHandover(first);
});

it("a task that is killed while its launch is being stored is not launched", async () => {
  await start({ id: "/db", container: external("vol-a"), instances: 0 });
  const { store } = marathon.leader;
  const save = store.saveInstance.bind(store);
  const slowWrite = new Promise((resolve) => setTimeout(resolve, 3_000));
  vi.spyOn(store, "saveInstance").mockImplementationOnce((instance) => save(instance).then(() => slowWrite) as never);
  await marathon.ok("PUT", "/v2/apps/db", { instances: 1 });
  await marathon.advance(1);
  await marathon.ok("DELETE", "/v2/apps/db/tasks");
  await marathon.advance(5);
  expect([marathon.mesos.tasks.length, overlaps]).toEqual([1, []]);
});

it.each<[string, object, number]>([
  ["a volume of another driver", parameters({ "volume-driver": "local", volume: "cache:/data" }), 1],
  ["a shared external volume of another driver", external("cache", "nfs", true), 1],
  ["a named volume without a driver and several instances", parameters({ volume: "cache:/data" }), 2],
])("an app with %s still starts new tasks first", async (_, container, instances) => {
  await start({ id: "/db", container, instances });
  await restart();
  await marathon.advance(1);
  expect(marathon.mesos.inState("TASK_STAGING").length).toBeGreaterThan(0);
});

it("two apps can share a local named volume", async () => {
  await start(...["/a", "/b"].map((id) => ({ id, container: parameters({ volume: "sockets:/run" }) })));
  expect(marathon.mesos.live).toHaveLength(2);
});

it("scaling an app with a block volume above one instance is rejected", async () => {
  await start({ id: "/db", container: byDriver("vol-a") });
  const { status, body } = await marathon.call("PUT", "/v2/apps/db", { instances: 2 });
  expect([status, body.details]).toEqual([422, [{ path: "/instances", errors: [expect.stringContaining("vol-a")] }]]);
});

it("a stored app with a block volume and two instances can still be redeployed", async () => {
  const first = await start({ id: "/db", container: byDriver("vol-a") });
  for (const node of marathon.zookeeper.nodes.values())
    node.data = Buffer.from(node.data.toString().replace('"instances":1', '"instances":2'));
  await marathon.failOver();
  await redeploy("next");
  await expectHandover(first);
});

it("random sequences of operations never start two tasks on one volume, and always finish", async () => {
  const step = fc.record({
    name: fc.constantFrom(...Object.keys(operations)),
    seconds: fc.integer({ min: 0, max: 3 }),
    exits: fc.boolean(),
  });
  const property = fc.asyncProperty(
    fc.constantFrom(...Object.values(declarations)),
    fc.array(step, { minLength: 2, maxLength: 8 }),
    async (container, steps) => {
      const app = { id: "/db", container };
      await start(app);
      const { mesos } = marathon;
      for (const { name, seconds, exits } of steps) {
        const [task] = mesos.live;
        if (task) await operations[name]?.(app, task);
        if (exits) for (const killed of mesos.inState("TASK_KILLING")) mesos.update(killed, "TASK_KILLED");
        await marathon.advance(seconds);
      }
      await marathon.settle();
      expect([mesos.live.length, overlaps]).toEqual([1, []]);
    },
  );
  await fc.assert(
    property.afterEach(() => marathon.close()),
    { seed: 26, numRuns: 60 },
  );
});
