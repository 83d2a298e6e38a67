import { accessHeader } from "@drover/lib/access";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import type { SlaveUsage } from "@drover/lib/mesos/usage";
import { freePort } from "@drover/lib/test/port";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { Console } from "../console";
import { readBackups } from "../live/backups-watch";
import { readSettings } from "../settings";
import type { FilePart, JobRun, SandboxEntry, TaskRow } from "../tasks/task-row";
import { startDemoCluster } from "../test/demo-cluster";
import type { MockCluster } from "../test/mock-cluster";

let cluster: MockCluster;
let console: Console;
let server: HttpServer;

beforeAll(async () => {
  cluster = await startDemoCluster();
  const settings = readSettings({ CONSOLE_LISTEN: "127.0.0.1:8092", ...cluster.settings });
  console = new Console(settings, {}, createLogger("console", "silent"));
  server = await listen(console.handle, 0, "127.0.0.1");
});

afterAll(async () => {
  console.end();
  await server.close(0);
  await cluster.stop();
});

const request = (path: string, method = "GET", more: RequestInit = {}) =>
  fetch(`http://127.0.0.1:${server.port}/api/${path}`, { method, ...more });
const get = async <T>(path: string) => (await (await request(path)).json()) as T;

it("lists an app's ended tasks without reasons while their slaves are unreachable", async () => {
  const { agents } = cluster;
  onTestFinished(() => {
    cluster.agents = agents;
  });
  cluster.agents = agents.map((agent) => ({ ...agent, active: false }));
  const tasks = await get<TaskRow[]>("ended-tasks/shop/api");
  expect(tasks.map(({ state, reason }) => [state, reason])).toEqual(Array(3).fill(["TASK_FAILED", undefined]));
  expect((await request("slaves/S1/tasks")).status).toBe(404);
});

it("names the memory limit of a killed task, and queries its agent only once", async () => {
  const agentCalls = () => cluster.requests.filter((each) => each === "POST /api/v1").length;
  const tasks = await get<TaskRow[]>("ended-tasks/shop/api");
  expect(tasks.map(({ agentId }) => agentId)).toEqual(["S1", "S2", "S1"]);
  expect(tasks[0]).toMatchObject({ app: "/shop/api", reason: "Out of memory (memory limit: 512 MB)" });
  const before = agentCalls();
  expect(await get("ended-tasks/shop/api")).toEqual(tasks);
  expect(agentCalls()).toBe(before);
  expect(await get("ended-tasks/shop")).toEqual([]);
});

it("lists a slave's tasks with their apps and jobs", async () => {
  const owners = (await get<TaskRow[]>("slaves/S1/tasks")).map(({ app, job }) => app ?? job);
  expect(new Set(owners)).toEqual(new Set(["/shop/api", "/shop/web", "/blog", "/shop/search", "export-orders"]));
});

it("lists the tasks of a slave that is being drained, which Mesos reports as inactive", async () => {
  const { agents } = cluster;
  onTestFinished(() => {
    cluster.agents = agents;
  });
  cluster.agents = agents.map((agent) => ({ ...agent, active: false, deactivated: true }));
  expect(await get("slaves/S1/tasks")).toContainEqual(
    expect.objectContaining({ app: "/shop/search", container: "proxy" }),
  );
});

describe("a sandbox", () => {
  const long = `${"a".repeat(64 * 1024 - 1)}€ and more`;
  const files = {
    ...{
      "conf/app.yaml": "port: 80",
      "long.txt": long,
      ".docker/config.json": "{}",
      "db.env": "A=1",
      "tls/site.KEY": "x",
    },
    ...{ "login.tar": "config.json\0", "notes.txt": "-----BEGIN EC PRIVATE KEY-----", "copy.json": '{"auths": {}}' },
    ...{ "secrets/a.txt": "x", "tasks/secret-shop.instance-1.web.1/app.log": "started" },
  };
  beforeAll(
    () => void cluster.tasks.push({ id: "a:b#1", agentId: "S0", state: "TASK_RUNNING", at: 0, stdout: "out", files }),
  );
  const read = async (route: string, path: string, access = "write", offset = "0") => {
    const url = `slaves/S0/tasks/a%3Ab%231/${route}?${new URLSearchParams({ path, offset })}`;
    const response = await request(url, "GET", { headers: access ? { [accessHeader]: access } : {} });
    return { status: response.status, body: await response.json() };
  };

  it("is listed with its directories first, and without the log index", async () => {
    const names = ((await read("files", "")).body as SandboxEntry[]).map(({ name }) => name);
    expect(names.slice(0, 6)).toEqual([".docker", "conf", "secrets", "tasks", "tls", "copy.json"]);
  });

  it("serves a text file in parts, without splitting a character", async () => {
    const first = (await read("file", "long.txt")).body as FilePart;
    const second = (await read("file", "long.txt", "write", String(first.nextOffset))).body as FilePart;
    expect([first.text.length, second.text, second.nextOffset]).toEqual([64 * 1024 - 1, "€ and more", undefined]);
    expect((await read("file", "tasks/secret-shop.instance-1.web.1/app.log")).body).toMatchObject({ text: "started" });
  });

  it.each([
    [".docker/config.json", 403],
    ["db.env", 403],
    ["tls/site.KEY", 403],
    ["secrets/a.txt", 403],
    ["notes.txt", 403],
    ["copy.json", 403],
    ["login.tar", 415],
    ["conf", 400],
    ["missing", 404],
    ["../other/stdout", 400],
    ["conf/../db.env", 400],
    ["/stdout", 400],
  ])("does not serve %s", async (path, status) => {
    expect(await read("file", path)).toEqual({ status, body: { message: expect.any(String) } });
  });

  it.each(["read", ""])("serves only the output to the access level '%s'", async (access) => {
    expect((await read("file", "conf/app.yaml", access)).status).toBe(403);
    expect((await read("file", "stdout", access)).body).toEqual({ text: "out", size: 3 });
  });
});

it("measures the named slaves, and does not report an unreachable one as idle", async () => {
  const { agents } = cluster;
  onTestFinished(() => {
    cluster.agents = agents;
  });
  const closed = await freePort();
  cluster.agents = agents.map((agent) =>
    agent.id === "S2" ? { ...agent, pid: `slave(1)@127.0.0.1:${closed}` } : agent,
  );
  const [first, second, ...others] = await get<SlaveUsage[]>("usage?slave=S1&slave=S2&slave=unknown");
  expect(first?.tasks.find(({ app }) => app === "/blog")).toMatchObject({
    cpus: { used: expect.closeTo(0.1), requested: 0.5 },
    memoryMb: { used: 128, limit: 256 },
  });
  expect([second?.error, second?.memoryMb.used, others]).toEqual([
    expect.stringContaining("ECONNREFUSED"),
    undefined,
    [],
  ]);
  expect((await request("usage")).status).toBe(400);
});

it("stops only an instance that the named app has", async () => {
  const body = JSON.stringify({ instance: cluster.apps.get("/blog")?.tasks?.[0]?.id, scale: true });
  expect((await request("stop-instance/shop/web", "POST", { body })).status).toBe(404);
  expect((await request("stop-instance/blog", "POST", { body: "{}" })).status).toBe(400);
  expect(cluster.requests).not.toContain("POST /v2/tasks/delete");
});

it("adds the exit status, the output and an ISO 8601 time to a job's runs", async () => {
  const [run] = await get<JobRun[]>("jobs/export-orders/runs");
  expect(run).toMatchObject({ status: "Fail", task: { reason: "Command exited with status 1" } });
  expect(run?.startedAt?.slice(0, 19)).toBe(cluster.jobs[1]?.lastError?.slice(0, 19));
  expect(await (await request(`${run?.task?.outputPath}/stderr`)).text()).toContain("disk is full");
});

it.each([
  ["send-newsletter", "is disabled"],
  ["reindex", "already running"],
])("rejects a run of %s, which Chronos would drop", async (name, reason) => {
  const response = await request(`jobs/${name}/run`, "POST");
  expect([response.status, await response.json()]).toEqual([409, { message: expect.stringContaining(reason) }]);
  expect(cluster.requests).not.toContain(`PUT /v1/scheduler/job/${name}`);
});

it("queues a run of an idle job", async () => {
  expect((await request("jobs/dump-database/run", "POST")).status).toBe(200);
  expect(cluster.requests).toContain("PUT /v1/scheduler/job/dump-database");
});

it("compares two versions of an app, and rejects an unknown one", async () => {
  const [to = "", from = ""] = await get<string[]>("versions/shop/web");
  expect(await get(`diff/shop/web?${new URLSearchParams({ from, to })}`)).toEqual([
    { field: "env.CACHE_SECONDS", after: "300" },
    { field: "mem", before: 128, after: 256 },
    { field: "container.docker.image", before: "shop/web:2.4.0", after: "shop/web:2.4.1" },
  ]);
  expect((await request(`diff/shop/web?from=..&to=${to}`)).status).toBe(404);
});

it("warns when the backup service is unavailable", async () => {
  const service = new URL(cluster.url);
  expect(await readBackups(service)).toEqual({ status: cluster.backups, warnings: [] });
  cluster.backups = undefined;
  expect(await readBackups(service)).toEqual({ warnings: ["The backup service is unavailable: HTTP 503"] });
});
