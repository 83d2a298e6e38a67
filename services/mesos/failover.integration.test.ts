import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { leaderOf, MesosAgent, MesosMaster } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { Commands } from "./test/commands";

const folder = mkdtempSync(join(tmpdir(), "mesos-failover-"));
let zookeeper: TestZookeeper;
let masters: MesosMaster[] = [];
let agent: MesosAgent;
let commands: Commands;

beforeAll(async () => {
  const programs = await mesosPrograms();
  zookeeper = await startZookeeper("mesos");
  const zk = `zk://${zookeeper.server}/mesos`;
  const flags = { MESOS_ZK: zk, MESOS_QUORUM: "2", MESOS_ZK_SESSION_TIMEOUT: "50secs" };
  masters = await Promise.all(
    [1, 2, 3].map((number) => MesosMaster.start(programs, { ...flags, MESOS_WORK_DIR: join(folder, `${number}`) })),
  );
  // A new replicated log needs all three masters to initialize. Stopping one earlier can block the others forever.
  await Promise.all(
    masters.map((master) => waitFor(`the replicated log on port ${master.port}`, () => master.hasLog(), 60_000)),
  );
  agent = await MesosAgent.create(programs, { MESOS_MASTER: zk });
  agent.start();
  commands = new Commands(zk);
}, 600_000);

afterAll(async () => {
  await commands?.end();
  await agent?.remove();
  await Promise.all(masters.map((master) => master.end("SIGKILL")));
  await zookeeper?.remove();
  rmSync(folder, { recursive: true });
}, 60_000);

afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write([...masters, agent].map(({ output }) => output).join("\n"));
});

it("on SIGTERM the leader steps down before its session expires, and the next leader recovers the tasks", async () => {
  await commands.run("long-running", "sleep 600");
  const first = await leaderOf(masters);
  await first.end("SIGTERM");
  expect(first.exitCode).toBe(0);
  const second = await leaderOf(masters, 30_000);
  expect(second).not.toBe(first);
  // A master that is still running when it withdraws treats that as a fatal error.
  expect(first.output).toMatch(/Master terminating.*Now cancelling the membership/s);
  expect(first.output).not.toContain("Check failed");
  const tasks = () => second.json<{ tasks: { id: string; state: string }[] }>("/tasks").then(({ tasks }) => tasks);
  await waitFor("its task", async () => (await tasks()).length === 1, 30_000);
  expect(await tasks()).toMatchObject([{ id: "long-running", state: "TASK_RUNNING" }]);
  await commands.run("later", "sleep 600");
  await commands.kill("long-running");
  await commands.state("long-running", "TASK_KILLED");
}, 150_000);

it("--agent_removal_rate_limit applies to agents that become unreachable together", async ({ onTestFinished }) => {
  const programs = await mesosPrograms();
  const master = await MesosMaster.start(programs, {
    MESOS_REGISTRY: "in_memory",
    MESOS_AGENT_PING_TIMEOUT: "1secs",
    MESOS_MAX_AGENT_PING_TIMEOUTS: "3",
    MESOS_AGENT_REMOVAL_RATE_LIMIT: "1/10mins",
  });
  const flags = { MESOS_MASTER: `127.0.0.1:${master.port}`, MESOS_CONTAINERIZERS: "mesos" };
  const agents = [await MesosAgent.create(programs, flags), await MesosAgent.create(programs, flags)];
  onTestFinished(async () => {
    await Promise.all([master.end("SIGKILL"), ...agents.map((each) => each.remove())]);
  });
  const counted = (name: string, count: number) =>
    waitFor(name, async () => (await master.metric(`master/${name}`)) === count, 30_000);
  for (const each of agents) each.start();
  await counted("slaves_active", 2);
  for (const each of agents) process.kill(each.pid, "SIGSTOP");
  await counted("slave_unreachable_scheduled", 2);
  await counted("slaves_unreachable", 1);
  expect(await master.metric("master/slave_unreachable_completed")).toBe(1);
}, 120_000);
