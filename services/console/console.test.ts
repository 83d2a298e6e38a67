import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { accessHeader } from "@drover/lib/access";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { WebSocket } from "ws";
import { testApp } from "../edge/test/marathon";
import { Console } from "./console";
import type { Change } from "./live/rows";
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
  const labels = { HAPROXY_0_VHOST: "Mail.example, mail.cluster.example" };
  for (const [name, changes] of [["/shop/web"], ["/mail", { labels }]] as const)
    cluster.apps.set(name, testApp(name, 10_000, ["10.0.0.20:31000"], changes));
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
  expect(Object.keys(apps?.rows ?? {})).toEqual(["/shop/web", "/mail"]);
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
  const { version } = testApp("/mail", 10_000, []);
  const lastTaskFailure = { appId: "/mail", host: "10.0.0.20", message: "no such image", state: "TASK_FAILED" };
  const deploying = { deployments: [{ id: "1" }], lastTaskFailure: { ...lastTaskFailure, version } as never };
  cluster.change(testApp("/mail", 10_000, ["10.0.0.20:31000"], deploying));
  await waitFor("the reason", () => changes.some(({ rows }) => /slave-000.*no such image/.test(JSON.stringify(rows))));
  end();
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
