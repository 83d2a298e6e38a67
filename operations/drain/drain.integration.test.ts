import { connect } from "node:net";
import { assertNotLastActiveSlave, drain, markUnreachableAgentsGone } from "@drover/lib/drain/drain";
import { MarathonClient } from "@drover/lib/marathon/client";
import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { mesosMasterPort } from "@drover/lib/ports";
import { TestFramework, task } from "@drover/lib/test/test-framework";
import { waitFor } from "@drover/lib/test/wait";
import { readVolumeInventory, volumesOnSlave } from "@drover/lib/volumes/persistent-inventory";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import type { MarathonProcess } from "../../services/marathon/test/marathon-process";
import { TestCluster, webServer } from "../../services/marathon/test/test-cluster";

const core = [{ hostname: "ops100", address: "127.0.0.10" }];
const one = { hostname: "slave-001", address: "127.0.0.1" };
const two = { hostname: "slave-002", address: "127.0.0.2" };
const small = { cpus: 0.1, mem: 32 };

let cluster: TestCluster;
let marathon: MarathonProcess;
beforeAll(async () => {
  cluster = await TestCluster.start();
  marathon = await cluster.marathon("/drain", {
    MARATHON_MESOS_ROLE: "apps",
    MARATHON_ENABLE_FEATURES: "task_killing",
    MARATHON_ZK_SESSION_TIMEOUT: "10000",
  });
  await marathon.waitUntilLeader();
}, 60_000);
afterAll(() => cluster?.mesos.remove(), 30_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

/** Longer than an agent may be unresponsive before it counts as dead. */
const longOutageMs = 18_000;

/** Moves this process's clock forward, so that a drain's timeouts expire without a real wait. */
function skip(ms: number): void {
  skippedMs += ms;
}
let skippedMs = 0;
const realNow = Date.now;
vi.spyOn(Date, "now").mockImplementation(() => realNow() + skippedMs);

/** Runs before each connection of the current test. */
let onDial: ((port: number) => void) | undefined;
afterEach(() => {
  onDial = undefined;
});

/** Maps the cluster's addresses and ports to the local test processes. */
async function dial(address: string, port: number) {
  onDial?.(port);
  const agent = cluster.mesos.agents[address === one.address ? 0 : 1];
  return connect(
    port === mesosMasterPort ? Number(new URL(cluster.mesos.masterUrl).port) : (agent?.port ?? 0),
    "127.0.0.1",
  );
}

const mesos = new MesosOperator(dial, core);

function clusterAccess() {
  const client = new MarathonClient({ urls: [marathon.url] });
  return { marathon: client, link: { dial }, machineName: (address: string) => address };
}

async function volumesOn(slave: typeof one) {
  return volumesOnSlave(await readVolumeInventory(mesos, clusterAccess().marathon), slave);
}

const dbVolume = { id: expect.stringMatching(/^db#data#/), app: "/db", path: "data" };

async function drainSlave(slave: typeof one, timeoutSeconds: number, onLine = (_line: string) => {}) {
  const lines: string[] = [];
  const drained = await drain({ cluster: clusterAccess(), core, slave, timeoutSeconds }, (line) => {
    lines.push(line);
    onLine(line);
  });
  return { drained, lines: lines.join("\n") };
}

/** Waits for an app to have `count` running tasks, and returns their hosts. */
async function hostsOf(app: string, count: number): Promise<string[]> {
  const tasks = await waitFor(
    `${count} tasks of ${app}`,
    async () => {
      const running = await marathon.running(app);
      return running.length === count ? running : undefined;
    },
    20_000,
  );
  return tasks.map(({ host }) => host).sort();
}

it("an upgrade keeps and reactivates a slave whose app fails on the other slave, and so does an undrain", async () => {
  const idOf = async (slave: typeof one) => (await mesos.agentOf(slave))?.id ?? "";
  await mesos.deactivate(await idOf(two));
  const cmd = `[ "$HOST" = ${one.address} ] && sleep 1000`;
  const healthChecks = [{ protocol: "COMMAND", command: { value: "true" }, delaySeconds: 1, intervalSeconds: 1 }];
  await marathon.call("POST", "/v2/apps", { id: "/picky", cmd, ...small, healthChecks });
  await marathon.waitForDeployments();
  const before = await marathon.running("/picky");
  await expect(assertNotLastActiveSlave(mesos, one, [two])).rejects.toThrow("drover undrain slave-002");
  await mesos.reactivate(await idOf(two));
  await assertNotLastActiveSlave(mesos, one, [two]);

  const upgrade = drain({ cluster: clusterAccess(), core, slave: one, timeoutSeconds: 4, isUpgrade: true }, () => {});
  await expect(upgrade).rejects.toThrow(/cannot replace slave-001.*: picky has failed on 127.0.0.2/);
  expect((await marathon.running("/picky")).map(({ id }) => id)).toContain(before[0]?.id);
  expect((await mesos.activeAgents()).size).toBe(2);

  // An undrain cancels a drain that is waiting, and kills nothing.
  const id = await idOf(one);
  const cancelled = drainSlave(one, 600, (line) => void (line.includes("waiting for picky") && mesos.reactivate(id)));
  await expect(cancelled).rejects.toThrow("cannot drain slave-001: it was undrained in the meantime");
  expect((await mesos.activeAgents()).size).toBe(2);
  expect(await marathon.running("/picky")).toContainEqual(expect.objectContaining({ host: one.address }));
  await marathon.call("DELETE", "/v2/apps/picky?force=true");
  await marathon.waitForDeployments();
}, 60_000);

it("apps move without losing capacity, and other tasks are killed after the timeout", async () => {
  const check = { protocol: "HTTP", path: "/", gracePeriodSeconds: 5, intervalSeconds: 1, maxConsecutiveFailures: 3 };
  await marathon.call("POST", "/v2/apps", {
    id: "/web",
    cmd: webServer,
    ...small,
    instances: 2,
    healthChecks: [check],
  });
  await marathon.waitForDeployments();
  expect(await hostsOf("/web", 2)).toEqual([one.address, two.address]);

  const detector = createMasterDetector(new URL(cluster.mesos.masterUrl).host);
  const endless = new TestFramework(detector, { name: "endless" });
  onTestFinished(async () => {
    endless.driver.stop();
    await detector.close();
  });
  const offer = await endless.offer(({ hostname }) => hostname === one.address);
  const amounts = { cpus: 0.1, mem: 32 };
  const resources = Object.entries(amounts).map(([name, value]) => ({
    ...{ name, type: "SCALAR" as const, scalar: { value } },
    allocation_info: { role: "*" },
  }));
  await endless.launch(offer, task("endless", offer, resources));
  // Release the remaining offers to Marathon.
  await endless.driver.suppress();
  const offers = endless.events.flatMap((event) => (event.type === "OFFERS" ? event.offers.offers : []));
  await endless.driver.decline(offers.filter(({ id }) => id !== offer.id).map(({ id }) => id));
  await endless.status("endless", "TASK_RUNNING");

  let fewest = 2;
  const sampler = setInterval(async () => {
    const alive = (await marathon.running("/web")).filter(({ healthCheckResults: [result] }) => result?.alive);
    fewest = Math.min(fewest, alive.length);
  }, 100);
  const expireOnceMoved = (line: string) => {
    if (line.endsWith("waiting for endless")) skip(15_000);
  };
  const { drained, lines } = await drainSlave(one, 15, expireOnceMoved).finally(() => clearInterval(sampler));

  expect(drained?.isAlive).toBe(true);
  expect(fewest).toBe(2);
  expect(await hostsOf("/web", 2)).toEqual([two.address, two.address]);
  expect(await endless.status("endless", "TASK_KILLED")).toMatchObject({ reason: "REASON_AGENT_DRAINING" });
  const expectedLines = [
    "slave-001: deactivated; it gets no new tasks",
    "slave-001: waiting for web.*, endless",
    "(?:.*\n)*slave-001: killing the remaining tasks after 15 s: endless",
    "(?:.*\n)*slave-001: drained",
  ];
  expect(lines).toMatch(new RegExp(`^${expectedLines.join("\\n")}$`));
}, 60_000);

it("a long tunnel outage does not make the agent count as dead", async () => {
  // The outage lasts until the drain suspects the agent, and fails to reach a master too.
  const failToConnect = (port: number) => {
    if (port === mesosMasterPort) onDial = undefined;
    else skip(longOutageMs);
    throw new Error("the tunnel is down");
  };
  const { drained } = await drainSlave(one, 600, (line) => {
    if (line.includes("gets no new tasks")) onDial = failToConnect;
  });
  expect(onDial, "the outage has ended").toBeUndefined();
  expect(drained?.isAlive).toBe(true);
}, 60_000);

it("an app with a persistent volume moves only after its agent is marked gone", async () => {
  const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 16 } }];
  await marathon.call("POST", "/v2/apps", {
    id: "/db",
    cmd: "sleep 1000",
    ...small,
    container: { type: "MESOS", volumes },
  });
  expect(await hostsOf("/db", 1)).toEqual([two.address]);
  await mesos.reactivate((await mesos.agentOf(one))?.id ?? "");
  expect(await volumesOn(one)).toEqual([]);
  expect(await volumesOn(two)).toMatchObject([dbVolume]);

  const { drained } = await drainSlave(two, 20);
  expect(await marathon.running("/db")).toEqual([]);
  await mesos.markGone(drained?.agentId ?? "");
  expect(await hostsOf("/db", 1)).toEqual([one.address]);
  expect(await hostsOf("/web", 2)).toEqual([one.address, one.address]);
}, 60_000);

it("a dead slave is not waited for, and its volume is still listed", async () => {
  await cluster.mesos.agents[0]?.end("SIGKILL");
  expect((await mesos.agentOf(one))?.volumes).toHaveLength(1);
  onDial = (port) => {
    if (port !== mesosMasterPort) skip(longOutageMs);
  };
  // Run both at once, because this master soon marks the agent unreachable.
  const [{ drained, lines }, volumes] = await Promise.all([drainSlave(one, 600), volumesOn(one)]);
  expect(volumes).toMatchObject([dbVolume]);
  expect(drained?.isAlive).toBe(false);
  expect(lines).toContain("slave-001: the agent is not responding");
}, 40_000);

it("an unreachable agent that Mesos no longer lists can still be marked gone", async () => {
  const { marathon: client } = clusterAccess();
  const states = async () => (await client.tasks("/db")).map(({ state }) => state);
  await expect.poll(states, { timeout: 60_000 }).toEqual(["TASK_UNREACHABLE"]);
  expect((await drainSlave(one, 600)).drained).toBeUndefined();
  expect(await volumesOn(one)).toMatchObject([dbVolume]);
  await markUnreachableAgentsGone(client, mesos, one);
  await expect.poll(states, { timeout: 60_000 }).toEqual([]);
}, 130_000);
