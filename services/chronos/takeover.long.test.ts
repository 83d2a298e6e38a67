import { readFileSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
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

/** For those who are to lose it. */
const shortSession = { zk_timeout: "2000" };

/** A job whose runs leave their ids in a file, as a witness that is not Chronos. */
function witnessed(name: string, schedule: string) {
  const command = `echo "$MESOS_TASK_ID" >> ${join(cluster.mesos.directory, name)}`;
  return { name, command, schedule, retries: 0, cpus: 0.1, mem: 32, disk: 1 };
}

/** The ids that the runs have left. */
function runsOf(name: string): string[] {
  return readFileSync(join(cluster.mesos.directory, name), "utf8").trim().split("\n");
}

/** Waits until a job has come to its end: every repetition has left its id, and once. */
async function ranOnce(name: string, repetitions: number, instances: ChronosProcess[]): Promise<void> {
  const job = await waitFor(
    `the end of ${name}`,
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

test("leaders die while a job runs every second: no run is missed, none is doubled", async () => {
  const path = "/dying";
  const instances = [await cluster.chronos(path), await cluster.chronos(path), await cluster.chronos(path)];
  const first = await leaderOf(instances);
  const standby = instances.find((each) => each !== first) as ChronosProcess;
  await standby.answers();
  expect((await standby.call("POST", "iso8601", witnessed("dying", "R8//PT1S"))).status).toBe(204);
  await standby.succeeded("dying", 2);
  await first.process.end("SIGKILL");
  const second = await leaderOf(instances);
  await second.succeeded("dying", 4, 60_000);
  await second.process.end("SIGKILL");
  await ranOnce("dying", 8, instances);
}, 180_000);

test("a leader that is told to leave hands over without one failed read", async () => {
  const path = "/leaving";
  const instances = [await cluster.chronos(path), await cluster.chronos(path)];
  const first = await leaderOf(instances);
  const second = instances.find((each) => each !== first) as ChronosProcess;
  await second.answers();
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

test("a leader that hangs is replaced, and follows when it wakes up", async () => {
  const path = "/hanging";
  const instances = [await cluster.chronos(path, shortSession), await cluster.chronos(path, shortSession)];
  const first = await leaderOf(instances);
  const second = instances.find((each) => each !== first) as ChronosProcess;
  await first.call("POST", "iso8601", witnessed("hanging", "R5//PT1S"));
  await first.succeeded("hanging", 2);
  first.process.freeze();
  await waitFor("the other to lead", async () => (await second.get("jobs")).status === 200, 60_000);
  await second.succeeded("hanging", 3, 60_000);
  first.process.thaw();
  await waitFor("the first to follow", async () => {
    const { body } = await first.get("leader");
    return body.leader === `127.0.0.1:${second.process.port}`;
  });
  await ranOnce("hanging", 5, instances);
}, 180_000);

test("without ZooKeeper for longer than its session, the same process comes back by itself and runs what is due", async () => {
  const chronos = await cluster.chronos("/cut-off", shortSession);
  await chronos.answers();
  await chronos.call("POST", "iso8601", witnessed("cut-off", "R/2024-01-01T00:00:00Z/PT1S"));
  await chronos.succeeded("cut-off", 2);
  await cluster.mesos.zookeeper.pause();
  await waitFor("the end of its leadership", async () => (await chronos.get("/ping")).status === 500, 60_000);
  await cluster.mesos.zookeeper.resume();
  await cluster.mesos.replaceMaster();
  const healedMs = Date.now();
  await chronos.answers(30_000);
  const dueSince = () => runsOf("cut-off").filter((id) => Number(id.split(":")[1]) > healedMs);
  await waitFor("three runs that fell due since", () => dueSince().length >= 3, 60_000);
  expect(chronos.process.hasEnded).toBe(false);
  const runs = runsOf("cut-off");
  expect(new Set(runs).size).toBe(runs.length);
}, 180_000);

test("it may start before ZooKeeper does", async () => {
  await cluster.mesos.zookeeper.stop();
  const chronos = await cluster.chronos("/early");
  await waitFor("its first answer", async () => (await chronos.get("/ping")).status === 500);
  await cluster.mesos.zookeeper.start();
  await cluster.mesos.replaceMaster();
  await chronos.answers(30_000);
  await chronos.call("POST", "iso8601", witnessed("early", "R1//PT1H"));
  await chronos.succeeded("early", 1, 60_000);
}, 180_000);
