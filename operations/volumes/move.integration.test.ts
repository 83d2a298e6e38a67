import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { drain } from "@drover/lib/drain/drain";
import { MarathonClient } from "@drover/lib/marathon/client";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { mesosMasterPort } from "@drover/lib/ports";
import type { MesosAgent } from "@drover/lib/test/mesos-process";
import { waitFor } from "@drover/lib/test/wait";
import { localSlave } from "@drover/lib/volumes/test/local-slave";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { TestCluster } from "../../services/marathon/test/test-cluster";
import { evacuateVolumes } from "./evacuate";
import { type MoveContext, moveVolumes } from "./move";

const core = [{ hostname: "ops100", address: "127.0.0.10" }];
const slaves = [1, 2].map((number) => ({ hostname: `slave-00${number}`, address: `127.0.0.${number}` }));
const patiently = { timeout: 60_000 };

let cluster: TestCluster;
let marathon: MarathonClient;

const agentAt = (address: string) => cluster.mesos.agents[address === "127.0.0.1" ? 0 : 1] as MesosAgent;

/** Maps the cluster's addresses and ports to the local test processes. */
async function dial(address: string, port: number) {
  const isMaster = port === mesosMasterPort;
  return connect(isMaster ? Number(new URL(cluster.mesos.masterUrl).port) : agentAt(address).port, "127.0.0.1");
}

const mesos = new MesosOperator(dial, core);

beforeAll(async () => {
  cluster = await TestCluster.start("volume-move");
  const process = await cluster.marathon("/moves", { MARATHON_MESOS_ROLE: "apps" });
  await process.waitUntilLeader();
  marathon = new MarathonClient({ urls: [process.url] });
  const volumes = ["data", "logs"].map((containerPath) => ({ containerPath, mode: "RW", persistent: { size: 16 } }));
  const cmd = "echo $HOST | tee -a logs/starts >>data/starts; exec sleep 1000";
  await process.call("POST", "/v2/apps", { id: "/db", cmd, cpus: 0.1, mem: 32, container: { type: "MESOS", volumes } });
  await waitFor("the first start", async () => onDisk().flat(2).length === 2, patiently.timeout);
});
afterAll(() => cluster?.mesos.remove());
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

/** By slave and volume: the hosts on which the task has started. */
function onDisk(): string[][][] {
  return slaves.map(({ address }) => {
    const folder = join(agentAt(address).workDir, "volumes/roles/apps");
    const files = (existsSync(folder) ? readdirSync(folder) : []).map((id) => join(folder, id, "starts"));
    return files.map((file) => (existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : []));
  });
}

/** Waits until the only copy of the data is on one slave, and a task has started on it once more. */
async function expectRestart(address: string, before: readonly string[]): Promise<void> {
  const starts = [...before, address];
  await expect
    .poll(onDisk, patiently)
    .toEqual(slaves.map((slave) => (slave.address === address ? [starts, starts] : [])));
  await expect.poll(() => marathon.tasks("/db"), patiently).toMatchObject([{ host: address, state: "TASK_RUNNING" }]);
}

async function now(rewrite?: (command: string) => string) {
  const [instance] = (await marathon.persistentVolumes()) as [InstanceVolumes];
  const hosts = slaves.map((slave) => localSlave(slave, agentAt(slave.address).workDir, rewrite));
  const [source, other] = hosts[0]?.address === instance.host ? hosts : hosts.toReversed();
  if (!source || !other) throw new Error("the test needs two slaves");
  const context: MoveContext = {
    ...{ cluster: { marathon, link: { dial } }, mesos, source, targets: () => hosts },
    ...{ targetTimeoutSeconds: 60, timeoutSeconds: 60, progress() {} },
  };
  return { instance, context, source, other, starts: onDisk().flat()[0] ?? [] };
}

it("an app's volumes move with their data, and are gone from the first slave", async () => {
  const { instance, context, source, other, starts } = await now();
  await moveVolumes(context, instance);
  expect(readdirSync(join(source.agentFolder, "volumes/roles/apps"))).toEqual([]);
  await expectRestart(other.address, starts);
});

it("a damaged copy is deleted, and the task restarts on the original", async () => {
  const damage = (command: string) => command.replace(/sudo sync -f (.*)/, "echo wrong >>$1/starts");
  const { instance, context, source, starts } = await now(damage);
  await expect(moveVolumes(context, instance)).rejects.toThrow(/cannot move .* of db from .*differs.*No data was lost/);
  await expectRestart(source.address, starts);
});

it("the task is not stopped while no other slave is in service", async () => {
  const { instance, context, other } = await now();
  const [before, { id = "" } = {}] = [await marathon.tasks("/db"), await mesos.agentOf(other)];
  await mesos.deactivate(id);
  await expect(moveVolumes({ ...context, targetTimeoutSeconds: 1 }, instance)).rejects.toThrow(
    "no other slave is in service",
  );
  await mesos.reactivate(id);
  expect(await marathon.tasks("/db")).toEqual(before);
});

it("a drained slave is emptied, and deletes its copy when it returns to service", async () => {
  const { context, source, other, starts } = await now();
  const { id = "" } = (await mesos.agentOf(source)) ?? {};
  await mesos.deactivate(id);
  await evacuateVolumes(context);
  await mesos.reactivate(id);
  await expectRestart(other.address, starts);
});

it("another framework's volume stops an evacuation, unless that may leave it behind", async () => {
  const { context, other, starts } = await now();
  const agents = (await mesos.registeredAgents()).map((agent) => ({
    ...agent,
    volumes: [...agent.volumes, "kafka-0"],
  }));
  const withForeign = vi.spyOn(mesos, "registeredAgents").mockResolvedValue(agents);
  onTestFinished(() => withForeign.mockRestore());
  await expect(evacuateVolumes(context)).rejects.toThrow("kafka-0");

  const skipped: string[] = [];
  await evacuateVolumes(context, ({ message }) => void skipped.push(message));

  expect(skipped).toEqual([expect.stringContaining("kafka-0")]);
  await expectRestart(other.address, starts);
});

/** Restarts an agent with other attributes, which makes it register under a new id. */
async function restartAsNewAgent(address: string, whileDown = async () => {}): Promise<void> {
  const agent = agentAt(address);
  const [before] = (await marathon.persistentVolumes()) ?? [];
  await agent.end("SIGKILL");
  await whileDown();
  rmSync(join(agent.workDir, "meta/slaves/latest"));
  agent.start({ MESOS_ATTRIBUTES: `was:${before?.agentId}` });
  await expect
    .poll(async () => (await marathon.persistentVolumes())?.[0]?.agentId, patiently)
    .not.toBe(before?.agentId);
}

it("a drain stops the task without waiting for it, and a new agent on the same slave gives it its data back", async () => {
  const { source, starts } = await now();
  const lines: string[] = [];
  const access = { marathon, link: { dial }, machineName: String };
  await drain({ cluster: access, core, slave: source, timeoutSeconds: 60, isUpgrade: true }, (line) =>
    lines.push(line),
  );
  expect(lines.join("\n")).not.toContain("killing the remaining tasks");
  await restartAsNewAgent(source.address);
  await expectRestart(source.address, starts);
});

it("so does a new agent that registers after Mesos has marked the old one unreachable", async () => {
  const { source, starts } = await now();
  await restartAsNewAgent(source.address, async () => {
    await expect.poll(() => marathon.tasks("/db"), patiently).toMatchObject([{ state: "TASK_UNREACHABLE" }]);
  });
  await expectRestart(source.address, starts);
});
