import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { accessHeader } from "@drover/lib/access";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import type { Deployment } from "@drover/lib/marathon/types";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { testApp } from "../edge/test/marathon";
import { Console } from "./console";
import type { Change, Tables } from "./live/rows";
import { appStatus } from "./page/apps/app-status";
import { type ClusterState, findProblems } from "./page/home/problems";
import { jobStatus } from "./page/jobs/job-status";
import { readSettings } from "./settings";
import { MockCluster } from "./test/mock-cluster";

let cluster: MockCluster;
let server: HttpServer;
let console: Console;
let url: string;
const zooKeeper = createServer((socket) => socket.once("data", () => socket.end("Mode: leader\n"))).unref();

beforeAll(async () => {
  cluster = await MockCluster.start();
  cluster.agents = [{ ...cluster.agent(1), active: false }, cluster.agent(0)];
  for (const name of ["/shop/web", "/mail"]) cluster.apps.set(name, testApp(name, 10_000, ["10.0.0.20:31000"]));
  cluster.hosts["/mail"] = ["mail.cluster.example", "mail.example"];
  await once(zooKeeper.listen(0, "127.0.0.1"), "listening");
  const settings = readSettings({
    CONSOLE_LISTEN: "127.0.0.1:8092",
    CONSOLE_ZOOKEEPER_SERVERS: `127.0.0.1:${(zooKeeper.address() as AddressInfo).port}`,
    CONSOLE_PROXY_URLS: "http://127.0.0.1:1",
    ...cluster.settings,
  });
  const page = { "index.html": "<!doctype html>" };
  console = new Console(settings, page, createLogger("console", "silent"));
  server = await listen(console.handle, 0, "127.0.0.1");
  console.attach(server.server);
  url = `http://127.0.0.1:${server.port}`;
});

afterAll(async () => {
  console.end();
  await server.close(0);
  await cluster.stop();
});

/** Collects a stream's messages until `end` is called. */
async function follow(path: string): Promise<{ changes: Change[]; end: () => void }> {
  const ending = new AbortController();
  const changes: Change[] = [];
  const { body } = await fetch(url + path, { signal: ending.signal });
  const parser = new ServerSentEventParser();
  const read = async () => {
    for await (const part of body ?? []) {
      changes.push(...parser.push(Buffer.from(part).toString()).map(({ data }) => JSON.parse(data)));
    }
  };
  read().catch(() => {});
  return { changes, end: () => ending.abort() };
}

it("reports an invalid label on its app until it is fixed, and logs one event", async () => {
  const message = "not served: label HAPROXY_0_STICKY: 'treu' is neither true nor false";
  cluster.routeProblems = [{ appId: "/shop/web", message, isServed: false }];
  const web = await follow("/api/route-problems/shop/web");
  await expect.poll(() => web.changes.at(-1), { timeout: 60_000 }).toEqual([message]);
  cluster.routeProblems = [];
  const [mail, events] = [await follow("/api/route-problems/mail"), await follow("/api/events")];
  await expect.poll(() => [web.changes.at(-1), mail.changes[0]], { timeout: 60_000 }).toEqual([[], []]);
  await expect
    .poll(() => events.changes.flat(), { timeout: 60_000 })
    .toMatchObject([{ app: "/shop/web", text: message, isBad: true }]);
  for (const { end } of [web, mail, events]) end();
});

it("streams every table once, and then only the changed rows", async () => {
  const { changes, end } = await follow("/api/live");
  await waitFor("all tables", () => new Set(changes.map(({ table }) => table)).size === 8);
  const apps = changes.find(({ table }) => table === "apps");
  expect(Object.keys(apps?.rows ?? {})).toEqual(["/mail", "/shop/web"]);
  const addresses = { address: "https://mail.cluster.example", furtherAddresses: ["https://mail.example"] };
  expect(apps?.rows["/mail"]).toMatchObject({ up: 1, instances: 1, ...addresses });
  expect(changes.find(({ table }) => table === "services")?.rows.mesos).toEqual({
    name: "mesos",
    url: "https://mesos.cluster.example",
    elects: true,
    members: [{ machine: "ops100", answers: true }],
    leader: "ops100",
  });

  changes.length = 0;
  cluster.change(testApp("/mail", 10_000, ["10.0.0.20:31000"], { instances: 2 }));
  const change = await waitFor("the change", () => changes.find(({ table }) => table === "apps"));
  expect(change).toMatchObject({ isWhole: false, rows: { "/mail": { instances: 2 } }, gone: [] });
  expect(Object.keys(change.rows)).toEqual(["/mail"]);
  end();
});

it("reports since when a proxy or ZooKeeper is down", async () => {
  const { changes, end } = await follow("/api/live");
  const updates = () => changes.filter(({ table }) => table === "services").map(({ rows }) => rows);
  const since = expect.any(String);
  const members = [{ answers: false, since }];
  expect(await waitFor("the services", () => updates()[0])).toMatchObject({
    zookeeper: { leader: "ops100" },
    haproxy: { members },
  });
  zooKeeper.close();
  expect(await waitFor("the change", () => updates()[1])).toMatchObject({ zookeeper: { since, members } });
  end();
});

it("reports why a new version does not start while the old one runs, by machine name", async () => {
  const { changes, end } = await follow("/api/live");
  const version = "2025-01-01T00:00:00.000Z";
  const lastTaskFailure = { appId: "/mail", host: "10.0.0.20", message: "no such image", state: "TASK_FAILED" };
  const deploying = { version, deployments: [{ id: "1" }], lastTaskFailure: { ...lastTaskFailure, version } as never };
  cluster.change(testApp("/mail", 10_000, ["10.0.0.20:31000"], deploying));
  await waitFor("the reason", () => changes.some(({ rows }) => /slave-000.*no such image/.test(JSON.stringify(rows))));
  end();
});

/** The first version of a row that matches. */
async function rowThat<Name extends "apps" | "jobs" | "deployments">(
  table: Name,
  key: string,
  matches: (row: Tables[Name]) => unknown,
) {
  const { changes, end } = await follow("/api/live");
  onTestFinished(end);
  const rows = () => changes.flatMap((change) => (change.table === table && (change.rows[key] as Tables[Name])) || []);
  return waitFor(`the row of ${key}`, () => rows().find(matches));
}

const onHome = (state: Partial<ClusterState>) =>
  findProblems({ services: [], slaves: undefined, lostSlaves: [], apps: [], jobs: [], ...state });

it("fails a running app whose route is rejected, on Home too, and shows no address for it", async () => {
  cluster.routeProblems = [{ appId: "/shop/web", message: "port 28080 is out of range", isServed: false }];
  cluster.emit("/shop/web", { taskStatus: "TASK_RUNNING" });
  const row = await rowThat("apps", "/shop/web", ({ address }) => !address);
  cluster.routeProblems = [];
  expect(appStatus(row)).toEqual({ label: "failing", tone: "bad" });
  expect(onHome({ apps: [row] })).toMatchObject([{ subject: "shop/web", text: expect.stringContaining("port 28080") }]);
});

it("calls a first deployment a start, and names the pull that it is stuck on", async () => {
  const app = testApp("/new", 10_001, ["10.0.0.20:31001"], {
    deployments: [{ id: "1" }],
    tasksRunning: 0,
    tasksStaged: 1,
  });
  Object.assign(app.tasks?.[0] ?? {}, { state: "TASK_STAGING" });
  Object.assign(app.container ?? {}, { docker: { image: "shop/new:1" } });
  const [start, scale] = ["StartApplication", "ScaleApplication"].map((action) => ({
    actions: [{ action, app: "/new" }],
  }));
  const common = {
    id: "1",
    version: app.version,
    affectedApps: ["/new"],
    affectedPods: [],
    currentStep: 2,
    totalSteps: 2,
  };
  cluster.deployments = [{ ...common, steps: [start, scale], currentActions: scale?.actions } as Deployment];
  cluster.change(app);
  expect((await rowThat("deployments", "1", Boolean)).actions).toEqual([{ verb: "Starting", app: "/new" }]);
  const row = await rowThat("apps", "/new", Boolean);
  expect(appStatus(row)).toEqual({ label: "waiting, 0 of 1 up", tone: "warn" });
  expect(onHome({ apps: [row] })).toMatchObject([
    { text: expect.stringContaining("pull the image shop/new:1"), since: app.version },
  ]);
});

it("lists a job on Home while a hung run blocks its schedule", async () => {
  const since = new Date(Date.now() - 35 * 60_000).toISOString();
  const current = [{ id: "1", taskId: "ct:1:0:hung:", attempt: 0, state: "running", since } as const];
  const definition = { name: "hung", command: "sleep 9999", cpus: 0.1, mem: 32, disabled: false };
  cluster.jobs = [{ ...definition, successCount: 0, errorCount: 0, status: { current, blocked: { by: "1", since } } }];
  const row = await rowThat("jobs", "hung", Boolean);
  expect(jobStatus(row)).toEqual({ label: "waiting, 1 running", tone: "warn" });
  expect(onHome({ jobs: [row] })).toMatchObject([{ subject: "hung", text: expect.stringContaining("blocks"), since }]);
});

it("forwards Marathon's validation errors with their paths", async () => {
  const response = await fetch(`${url}/api/apps/shop/web`, { method: "PUT", body: '{"cpus": -1}' });
  expect(response.status).toBe(422);
  expect(await response.json()).toEqual({
    message: "Object is not valid",
    details: [{ path: "/cpus", errors: ["got -1.0"] }],
  });
});

it("returns the volume driver's report", async () => {
  const holder = { slave: "slave-000", since: "2030-01-01T00:00:00Z" };
  cluster.volumes = {
    volumes: [{ name: "pgdata", sizeGb: 16, fs: "ext4", encrypted: false, holder }],
    snapshots: [],
    shared: { sizeGb: 20, usedGb: 1, copies: 3, reached: 3 },
  };
  expect(await (await fetch(`${url}/api/volumes`)).json()).toEqual(cluster.volumes);
});

const shellIn = (task: string, headers: Record<string, string>) =>
  new WebSocket(`${url.replace("http", "ws")}/api/shell/mail?task=${task}`, { headers });

it.each([
  ["an app's page", "https://evil.cluster.example", { [accessHeader]: "write" }],
  ["a request without an origin", "", { [accessHeader]: "write" }],
  ["a read-only user", "own", { [accessHeader]: "read" }],
  ["a request that bypassed the ingress proxy", "own", {}],
])("denies a shell to %s", async (_, origin, headers) => {
  const [error] = await once(shellIn("x", { ...headers, origin: origin === "own" ? url : origin }), "error");
  expect(error.message).toContain("403");
});

it.each(["GET /api/shell/%zz", "GET //", "GET http://"])("survives the malformed upgrade %s", async (line) => {
  const socket = connect(server.port, "127.0.0.1");
  const headers = [`Host: ${new URL(url).host}`, `Origin: ${url}`, `${accessHeader}: write`, "Upgrade: websocket"];
  socket.end(`${[`${line} HTTP/1.1`, ...headers, "Connection: Upgrade"].join("\r\n")}\r\n\r\n`).resume();
  await once(socket, "close");
  expect((await fetch(`${url}/health`)).status).toBe(200);
});

it("explains why a shell cannot be opened", async () => {
  const [reason] = await once(shellIn("gone", { origin: url, [accessHeader]: "write" }), "message");
  expect(String(reason)).toBe("Cannot open a shell: the instance is no longer running.");
});

it("sends a strict content security policy", async () => {
  const policy = (await fetch(url)).headers.get("content-security-policy");
  expect(policy).toContain("default-src 'none'; script-src 'self'");
  expect(policy).not.toContain("unsafe");
});

it("reads task output only inside the sandbox, and only from registered agents", async () => {
  const status = async (path: string) => (await fetch(`${url}/api/output/${path}`)).status;
  expect(await status("S0/f/e/..%2F..%2Fother/stdout")).toBe(400);
  expect(await (await fetch(`${url}/api/output/127.0.0.1/f/e/t/stdout`)).text()).toContain("slave is unreachable");
});
