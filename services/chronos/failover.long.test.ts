import { readFileSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import type { ChronosProcess } from "./test/chronos-process";
import { TestCluster } from "./test/test-cluster";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
}, 180_000);
afterAll(() => cluster?.mesos.remove(), 60_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

/** For instances whose session is meant to expire. */
const shortSession = { zk_timeout: "2000" };

/** A job that appends its task ids to a file, as a record independent of Chronos. */
function loggingJob(name: string, schedule: string) {
  const command = `echo "$MESOS_TASK_ID" >> ${join(cluster.mesos.directory, name)}`;
  return { name, command, schedule, retries: 0, cpus: 0.1, mem: 32, disk: 1 };
}

/** The task ids that a job has logged. */
function runsOf(name: string): string[] {
  return readFileSync(join(cluster.mesos.directory, name), "utf8").trim().split("\n");
}

/** Waits for a job's last run, and checks that each repetition ran exactly once. */
async function expectEachRanOnce(name: string, repetitions: number, instances: ChronosProcess[]): Promise<void> {
  const job = await waitFor(
    `the last run of ${name}`,
    async () => {
      const found = await (await leaderOf(instances)).job(name);
      return found.disabled && found;
    },
    60_000,
  );
  const runs = runsOf(name);
  expect(new Set(runs).size).toBe(runs.length);
  expect(runs).toHaveLength(repetitions);
  expect(job).toMatchObject({ successCount: repetitions, errorCount: 0 });
}

async function leaderOf(instances: ChronosProcess[]): Promise<ChronosProcess> {
  return waitFor(
    "a leader",
    async () => {
      for (const instance of instances.filter(({ process }) => !process.hasEnded)) {
        const { status, body } = await instance.get("leader").catch(() => ({ status: 0, body: {} }));
        const found = instances.find(({ process }) => body.leader === `127.0.0.1:${process.port}`);
        if (status === 200 && found && !found.process.hasEnded && (await found.get("jobs")).status === 200)
          return found;
      }
      return undefined;
    },
    60_000,
  );
}

it("no run is missed or duplicated when leaders crash", async () => {
  const path = "/dying";
  const instances = [await cluster.chronos(path), await cluster.chronos(path), await cluster.chronos(path)];
  const first = await leaderOf(instances);
  const standby = instances.find((each) => each !== first) as ChronosProcess;
  await standby.waitUntilReady();
  expect((await standby.call("POST", "iso8601", loggingJob("dying", "R8//PT1S"))).status).toBe(204);
  await standby.succeeded("dying", 2);
  await first.process.end("SIGKILL");
  const second = await leaderOf(instances);
  await second.succeeded("dying", 4, 60_000);
  await second.process.end("SIGKILL");
  await expectEachRanOnce("dying", 8, instances);
}, 180_000);

it("a graceful leader shutdown causes no failed reads", async () => {
  const path = "/leaving";
  const instances = [await cluster.chronos(path), await cluster.chronos(path)];
  const first = await leaderOf(instances);
  const second = instances.find((each) => each !== first) as ChronosProcess;
  await second.waitUntilReady();
  const statuses = new Set<number>();
  let hasLeft = false;
  const reads = (async () => {
    for (let more = 10; more > 0; more -= hasLeft ? 1 : 0) statuses.add((await second.get("jobs")).status);
  })();
  await first.process.end("SIGTERM");
  hasLeft = true;
  await reads;
  expect([...statuses]).toEqual([200]);
  expect((await second.get("leader")).body).toEqual({ leader: `127.0.0.1:${second.process.port}` });
}, 180_000);

it("a frozen leader is replaced, and becomes a standby when it resumes", async () => {
  const path = "/hanging";
  const instances = [await cluster.chronos(path, shortSession), await cluster.chronos(path, shortSession)];
  const first = await leaderOf(instances);
  const second = instances.find((each) => each !== first) as ChronosProcess;
  await first.call("POST", "iso8601", loggingJob("hanging", "R5//PT1S"));
  await first.succeeded("hanging", 2);
  first.process.freeze();
  await waitFor("the other to lead", async () => (await second.get("jobs")).status === 200, 60_000);
  await second.succeeded("hanging", 3, 60_000);
  first.process.thaw();
  await waitFor("the first to become a standby", async () => {
    const { body } = await first.get("leader");
    return body.leader === `127.0.0.1:${second.process.port}`;
  });
  await expectEachRanOnce("hanging", 5, instances);
}, 180_000);

it("an instance recovers from ZooKeeper session expiry without a restart, and runs due jobs", async () => {
  const chronos = await cluster.chronos("/cut-off", shortSession);
  await chronos.waitUntilReady();
  await chronos.call("POST", "iso8601", loggingJob("cut-off", "R/2024-01-01T00:00:00Z/PT1S"));
  await chronos.succeeded("cut-off", 2);
  await cluster.mesos.zookeeper.pause();
  await waitFor("leadership to be lost", async () => (await chronos.get("/ping")).status === 500, 60_000);
  await cluster.mesos.zookeeper.resume();
  await cluster.mesos.replaceMaster();
  const healedMs = Date.now();
  await chronos.waitUntilReady(30_000);
  const dueSince = () => runsOf("cut-off").filter((id) => Number(id.split(":")[1]) > healedMs);
  await waitFor("three runs that fell due since", () => dueSince().length >= 3, 60_000);
  expect(chronos.process.hasEnded).toBe(false);
  const runs = runsOf("cut-off");
  expect(new Set(runs).size).toBe(runs.length);
}, 180_000);

it("Chronos can start before ZooKeeper", async () => {
  await cluster.mesos.zookeeper.stop();
  const chronos = await cluster.chronos("/early");
  await waitFor("the first response", async () => (await chronos.get("/ping")).status === 500);
  await cluster.mesos.zookeeper.start();
  await cluster.mesos.replaceMaster();
  await chronos.waitUntilReady(30_000);
  await chronos.call("POST", "iso8601", loggingJob("early", "R1//PT1H"));
  await chronos.succeeded("early", 1, 60_000);
}, 180_000);
