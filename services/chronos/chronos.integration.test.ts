import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { callJson } from "@drover/lib/framework/test/call-json";
import { seal } from "@drover/lib/sealed-secret";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from "vitest";
import { ChronosApi } from "./test/chronos-api";
import type { ChronosProcess } from "./test/chronos-process";
import { startMailServer } from "./test/mail-server";
import { containerLabel, TestCluster } from "./test/test-cluster";

const secretsKey = "test key";
let cluster: TestCluster;
let chronos: ChronosProcess;
let relay: Awaited<ReturnType<typeof startMailServer>>;
beforeAll(async () => {
  relay = await startMailServer();
  cluster = await TestCluster.start();
  chronos = await cluster.chronos("/alone", {
    secrets_key: secretsKey,
    mail_server: relay.address,
    mail_from: "chronos@example.com",
  });
  await chronos.waitUntilReady();
}, 180_000);
afterAll(() => cluster?.mesos.remove(), 60_000);
afterAll(() => relay?.close());
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

const small = { cpus: 0.1, mem: 32, disk: 1 };

it("a job with an image runs in a container", async () => {
  const container = {
    type: "DOCKER",
    image: "debian:bookworm-slim",
    network: "BRIDGE",
    volumes: [{ hostPath: cluster.mesos.directory, containerPath: "/seen", mode: "RW" }],
    parameters: [containerLabel],
  };
  const command = "grep -q bookworm /etc/os-release && echo $CHRONOS_JOB_NAME > /seen/in-docker";
  await chronos.call("POST", "iso8601", { name: "in-docker", command, schedule: "R1//PT1H", container, ...small });
  await chronos.succeeded("in-docker", 1, 60_000);
  expect(readFileSync(join(cluster.mesos.directory, "in-docker"), "utf8")).toBe("in-docker\n");
});

it("a failed run is retried up to its limit, and the history lists every attempt", async () => {
  const command = 'test "$CHRONOS_JOB_RUN_ATTEMPT" = 2';
  await chronos.call("POST", "iso8601", { name: "third", command, schedule: "R1//PT1H", retries: 2, ...small });
  const job = await chronos.succeeded("third", 1, 60_000);
  expect(job).toMatchObject({ errorCount: 0, lastError: "" });
  const { taskStatHistory } = (await chronos.get("job/stat/third")).body;
  const attempts = taskStatHistory.map(({ taskId, status }: { taskId: string; status: string }) => [
    taskId.split(":")[2],
    status,
  ]);
  expect(attempts).toEqual([
    ["2", "Success"],
    ["1", "Fail"],
    ["0", "Fail"],
  ]);
  expect(taskStatHistory[0]).toMatchObject({ jobName: "third", duration: expect.stringMatching(/^\d+s$/) });
}, 60_000);

it("the owner of a job that fails is mailed its exit status", async () => {
  const job = { name: "broken", command: "exit 3", schedule: "R1//PT1H", retries: 0, owner: "ann@example.com" };
  await chronos.call("POST", "iso8601", { ...job, ...small });
  await waitFor("the mail", () => relay.mails.length > 0, 60_000);
  expect(relay.mails).toMatchObject([{ to: job.owner, text: expect.stringMatching(/'broken' failed!.*status 3/s) }]);
}, 90_000);

it("a sealed variable is decrypted for the task, and one sealed with another key is rejected", async () => {
  const outputFile = join(cluster.mesos.directory, "sealed");
  const job = { name: "sealed", command: `echo $TOKEN > ${outputFile}`, schedule: "R1//PT1H", ...small };
  const withToken = (value: string) => ({ ...job, environmentVariables: [{ name: "TOKEN", value }] });
  const foreign = await chronos.call("POST", "iso8601", withToken(seal("another key", "value")));
  expect([foreign.status, foreign.body.message]).toEqual([400, expect.stringContaining("TOKEN")]);
  expect((await chronos.call("POST", "iso8601", withToken(seal(secretsKey, "value")))).status).toBe(204);
  await chronos.succeeded("sealed", 1, 60_000);
  expect(readFileSync(outputFile, "utf8")).toBe("value\n");
}, 60_000);

it("constraints select the agent", async () => {
  const outputFile = join(cluster.mesos.directory, "where");
  const job = { name: "where", command: `echo $HOST > ${outputFile}`, schedule: "R1//PT1H", ...small };
  await chronos.call("POST", "iso8601", { ...job, constraints: [["rack", "LIKE", "r2"]] });
  await chronos.succeeded("where", 1, 60_000);
  expect(readFileSync(outputFile, "utf8")).toBe("127.0.0.2\n");
}, 60_000);

it("an async job of 2.x succeeds when its task reports success", async () => {
  const job = { name: "async", command: "true", async: true, schedule: "R1//PT1H", ...small };
  await chronos.call("PUT", "/scheduler/iso8601", job);
  await waitFor(
    "the task to exit",
    async () => chronos.process.output.includes(':0:async:","state":"TASK_FINISHED"'),
    60_000,
  );
  expect((await chronos.job("async")).successCount).toBe(0);
  const id = /"taskId":"(ct:\d+:0:async:)"/.exec(chronos.process.output)?.[1] ?? "";
  expect((await chronos.call("PUT", `/scheduler/task/${id}`, { statusCode: 0 })).status).toBe(204);
  expect(await chronos.job("async")).toMatchObject({ successCount: 1, async: true });
  expect((await chronos.call("PUT", `/scheduler/task/${id}`, { statusCode: 0 })).status).toBe(400);
}, 60_000);

it("a job that is deleted while it runs leaves no task behind", async () => {
  const job = { name: "gone", command: "exec sleep 1234", schedule: "R1//PT1H", ...small };
  await chronos.call("POST", "iso8601", job);
  await waitFor("the task to start", async () => (await chronos.state("gone")) === "1 running", 60_000);
  expect((await chronos.call("DELETE", "job/gone")).status).toBe(204);
  await waitFor(
    "the task to be killed",
    () => chronos.process.output.includes(':gone:","state":"TASK_KILLED"'),
    60_000,
  );
});

it("a recreated job starts only after the container of the deleted one has left their volume", async () => {
  const file = (name: string) => join(cluster.mesos.directory, name);
  const volume = `chronos-test-${process.pid}`;
  const container = {
    image: "debian:bookworm-slim",
    volumes: [{ hostPath: cluster.mesos.directory, containerPath: "/seen" }],
    parameters: [containerLabel, { key: "volume", value: `${volume}:/data` }],
  };
  const job = { name: "writer", schedule: "R1//PT1H", container, ...small };
  onTestFinished(async () => {
    for (const id of (await docker("ps", "-aq", "--filter", `volume=${volume}`)).split("\n").filter(Boolean)) {
      await docker("rm", "--force", id);
    }
    await docker("volume", "rm", "--force", volume);
  });
  // Ignores SIGTERM, and records that it is running until it is killed.
  const stubborn = "trap '' TERM; while :; do echo old >> /seen/writes; sleep 0.1; done";
  await chronos.call("POST", "iso8601", { ...job, command: stubborn });
  await waitFor("the first container", () => existsSync(file("writes")), 60_000);
  await chronos.call("DELETE", "job/writer");
  await chronos.call("POST", "iso8601", { ...job, command: "echo new >> /seen/writes; sleep 0.5" });
  await chronos.succeeded("writer", 1, 60_000);
  expect(readFileSync(file("writes"), "utf8")).toMatch(/^(old\n)+new\n$/);
}, 150_000);

it("a drained run that exits 0 during a leader failover is retried, and starts its child only then", async () => {
  const file = (name: string) => join(cluster.mesos.directory, `drain-${name}`);
  const operator = async (type: string, agentId: string) => {
    const body = { type, [type.toLowerCase()]: { agent_id: { value: agentId } } };
    return (await callJson("POST", `${cluster.mesos.masterUrl}/api/v1`, body)).status;
  };
  const first = await cluster.chronos("/drain");
  await first.waitUntilReady(60_000);
  const onTerm = `until [ -e ${file("exit")} ]; do sleep 0.05; done; exit 0`;
  const firstAttempt = `trap '${onTerm}' TERM; touch ${file("up")}; sleep 1000 & wait`;
  const command = `if [ $CHRONOS_JOB_RUN_ATTEMPT = 0 ]; then ${firstAttempt}; else echo retry >> ${file("runs")}; fi`;
  const child = { name: "child", parents: ["parent"], command: `echo child >> ${file("runs")}`, ...small };
  await first.call("POST", "dependency", child);
  await first.call("POST", "iso8601", { name: "parent", schedule: "R1//PT1H", command, ...small });
  await waitFor("the first attempt", () => existsSync(file("up")), 60_000);
  const history = async (api: ChronosApi) => (await api.get("job/stat/parent")).body.taskStatHistory;
  const { slaveId } = await waitFor("the task's status", async () => (await history(first))[0], 60_000);

  await first.process.end("SIGTERM");
  expect(await operator("DRAIN_AGENT", slaveId)).toBe(200);
  writeFileSync(file("exit"), "");
  const second = await cluster.chronos("/drain");
  await second.succeeded("child", 1, 90_000);
  await waitFor("the reactivation", async () => (await operator("REACTIVATE_AGENT", slaveId)) === 200, 60_000);

  expect(readFileSync(file("runs"), "utf8")).toBe("retry\nchild\n");
  expect(await history(second)).toMatchObject([{ status: "Success" }, { status: "Fail" }]);
}, 240_000);

it("data in a newer format is rejected by name and left unchanged", async () => {
  const client = await cluster.mesos.zookeeper.client({ sessionTimeoutMs: 60_000 });
  onTestFinished(() => client.close());
  expect((await client.get("/alone/state")).data.toString()).toBe('{"formatVersion":1}');
  await client.mkdirp("/newer/state");
  await client.set("/newer/state", Buffer.from('{"formatVersion":2}'));
  const older = await cluster.chronos("/newer");
  const rejection = "cannot read Chronos's data in ZooKeeper at /newer/state: it has format version 2";
  await waitFor("the rejection", () => older.process.output.includes(rejection), 60_000);
  expect([await client.children("/newer"), await client.children("/newer/state")]).toEqual([["state"], []]);
  await older.process.end("SIGKILL");
}, 90_000);

it("after a request's write fails, a new term accepts writes and has only the stored jobs", async () => {
  const client = await cluster.mesos.zookeeper.client({ sessionTimeoutMs: 60_000 });
  onTestFinished(() => client.close());
  const leader = await cluster.chronos("/failed-write");
  await leader.waitUntilReady();
  const post = async (name: string) =>
    (await leader.call("POST", "iso8601", { name, command: "true", schedule: "R/2999-01-01T00:00:00Z/P1D" })).status;
  // Makes the write fail while the session lives.
  await client.mkdirp("/failed-write/state/runs/J_lost");

  expect(await post("lost")).toBe(503);

  await waitFor("an accepted write", async () => (await post("stored")) === 204, 30_000);
  expect((await leader.get("jobs")).body).toMatchObject([{ name: "stored" }]);
}, 90_000);

it("requests need the password, and a job is disabled after its failure limit", async () => {
  const strict = await cluster.chronos("/strict", { disable_after_failures: "1", http_credentials: "user:secret" });
  await waitFor("Chronos", async () => (await strict.get("/ping")).status === 200, 60_000);
  const rejected = await strict.get("jobs");
  expect([rejected.status, rejected.headers.get("www-authenticate")]).toEqual([401, 'Basic realm="Mesosphere"']);
  const user = new ChronosApi(strict.url, `Basic ${Buffer.from("user:secret").toString("base64")}`);
  const job = { name: "bad", command: "false", retries: 0, schedule: "R//PT1S", ...small };
  expect((await user.call("POST", "iso8601", job)).status).toBe(204);
  await waitFor("the job to be disabled", async () => (await user.job("bad")).disabled === true, 60_000);
  expect(await user.job("bad")).toMatchObject({ errorCount: 1, errorsSinceLastSuccess: 1 });
});
