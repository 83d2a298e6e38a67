import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import {
  createServer,
  request as httpRequest,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type Server,
} from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { request as httpsRequest } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accessSecrets, loginTicket, viewerLogin } from "@drover/lib/access";
import { buildTestImage, docker, testNetwork } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { SESSION_PATH } from "./access";
import { ELECTED_MASTER, HEALTH, PING } from "./alias";
import { drainBeforeStop } from "./drain";
import { renderIngressProxy } from "./ingress-proxy";
import { writeTestCertificate } from "./test/certificate";

const DOMAIN = "cluster.example";
const OWNER = { username: "admin", password: "s3cret" };
const basic = ({ username, password }: typeof OWNER) =>
  `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
const PASSWORD = basic(OWNER);

/** The headers that browsers send for a navigation and for a page's own fetch. */
const visit = { "sec-fetch-mode": "navigate", "sec-fetch-dest": "document", "sec-fetch-site": "none" };
const fetched = { "sec-fetch-mode": "cors", "sec-fetch-dest": "empty", "sec-fetch-site": "same-origin" };

/** The index of the elected mock master. */
let elected = 1;
/** While it is pending, no mock responds. */
let stall: Promise<unknown> | undefined;
let pings = 0;
let proxy: string;
let ports: { http: number; https: number };
let dir: string;
const servers: Server[] = [];

async function serve(host: string, result: (path: string, headers: IncomingHttpHeaders) => [number, string]) {
  const server = createServer(async (request, response) => {
    if (request.url === PING) pings++;
    await stall;
    const [status, body] = result(request.url ?? "", request.headers);
    response.writeHead(status).end(body);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return { address: host, port: (server.address() as AddressInfo).port };
}

beforeAll(async () => {
  const image = await buildTestImage("haproxy");
  const { host, name: network } = await testNetwork();
  const masters = await Promise.all(
    [0, 1, 2].map(async (n) => ({
      name: `m${n}`,
      ...(await serve(host, (path, headers) => [
        n === elected ? 200 : 307,
        `master ${n} ${path} ${headers.authorization ?? "no password"}`,
      ])),
    })),
  );
  const marathon = await serve(host, (_, { authorization }) => [authorization === undefined ? 200 : 401, "marathon"]);
  const app = await serve(host, (_, headers) => [
    200,
    `app for ${headers.authorization ?? "anybody"}${headers.cookie ? `, who has ${headers.cookie}` : ""}`,
  ]);
  // An echo WebSocket.
  servers.at(-1)?.on("upgrade", (_, socket) => {
    socket.write(
      "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n",
    );
    socket.pipe(socket);
  });
  const console = await serve(host, (path, headers) => [200, `console ${path} ${headers.cookie ?? "no cookie"}`]);
  ports = { http: await freePort(), https: await freePort() };
  dir = await mkdtemp(join(tmpdir(), "front-proxy-"));
  await mkdir(join(dir, "current"));
  await writeFile(join(dir, "current/hosts.map"), `shop.${DOMAIN}/ app_shop\njobs.${DOMAIN}/ app_shop\n`);
  await writeFile(join(dir, "server-state"), "1\n");
  await writeTestCertificate(dir, `*.${DOMAIN}`, "/etc/drover");
  await writeFile(join(dir, "routes.cfg"), `backend app_shop\n  server app ${app.address}:${app.port}\n`);
  const config = renderIngressProxy({
    ...{ domain: DOMAIN, httpPort: 80, httpsPort: 443, publicHttpsPort: ports.https },
    ...{ socketDir: "/run/haproxy", routesDir: "/etc/drover" },
    access: accessSecrets(OWNER),
    aliases: [
      { name: "mesos", servers: masters, check: ELECTED_MASTER },
      { name: "marathon", servers: [{ name: "a", ...marathon }], check: PING },
      { name: "console", servers: [{ name: "a", ...console }], check: HEALTH, isDefault: true },
    ],
    protectedApps: ["jobs"],
    requiredAliases: ["mesos", "marathon"],
  });
  await writeFile(join(dir, "haproxy.cfg"), config);
  proxy = await docker(
    ...[
      "run",
      "--detach",
      "--label",
      "drover.test=edge",
      "--volume",
      `${dir}:/etc/drover:ro`,
      "--user",
      "root",
      "--network",
      network,
    ],
    ...[
      "--cap-drop",
      "ALL",
      ...["KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"].flatMap((name) => ["--cap-add", name]),
    ],
    ...["--publish", `127.0.0.1:${ports.http}:80`, "--publish", `127.0.0.1:${ports.https}:443`, image],
    ...drainBeforeStop(["haproxy", "-W", "-db", "-f", "/etc/drover/haproxy.cfg", "-f", "/etc/drover/routes.cfg"], 5),
  );
  await waitFor("a healthy ingress proxy", async () => (await get("any", "/_drover/health")).status === 200);
  // HAProxy treats every server as healthy until its first check.
  await waitFor("the checks of all masters", async () => {
    const responses = await Promise.all(masters.map(() => get("mesos", "/", { headers: { authorization: PASSWORD } })));
    return responses.every(({ status }) => status === 200);
  });
}, 120_000);

afterAll(async () => {
  await docker("rm", "--force", "--volumes", proxy);
  for (const server of servers) {
    server.close();
    server.closeAllConnections();
  }
  await rm(dir, { recursive: true });
});

interface TestResponse {
  status: number;
  headers: IncomingHttpHeaders;
  body: string;
}

interface TestRequest {
  method?: string;
  headers?: OutgoingHttpHeaders;
  tls?: boolean;
}

function get(name: string, path: string, { method, headers, tls = true }: TestRequest = {}): Promise<TestResponse> {
  const host = `${name}.${DOMAIN}`;
  const options = {
    ...{ host: "127.0.0.1", port: tls ? ports.https : ports.http, path, servername: host, rejectUnauthorized: false },
    method,
    headers: { host, ...headers },
    agent: false as const,
    timeout: 60_000,
  };
  return new Promise((resolve, reject) => {
    const request = (tls ? httpsRequest : httpRequest)(options, (response) => {
      let body = "";
      response.on("data", (chunk) => {
        body += chunk;
      });
      response.on("end", () => resolve({ status: response.statusCode ?? 0, headers: response.headers, body }));
    });
    request.on("timeout", () => request.destroy(new Error("no response within 60 s")));
    request.on("error", reject);
    request.end();
  });
}

it("redirects http to the public https port", async () => {
  const result = await get("shop", "/a?b=c", { tls: false });
  expect(result.status).toBe(308);
  expect(result.headers.location).toBe(`https://shop.${DOMAIN}:${ports.https}/a?b=c`);
});

it("requires the password for aliases and does not forward it", async () => {
  const rejected = await get("mesos", "/state", { headers: { authorization: "Basic YWRtaW46d3Jvbmc=" } });
  expect(rejected.status).toBe(401);
  expect(rejected.headers["www-authenticate"]).toContain(`realm="${DOMAIN}"`);
  expect((await get("mesos", "/state")).status).toBe(401);
  expect((await get("mesos", "/state", { headers: { authorization: PASSWORD } })).body).toBe(
    "master 1 /state no password",
  );
});

it.each([
  ["/master/state.json?jsonp=f", "/master/state?jsonp=f"],
  ["/maintenance/status.json", "/maintenance/status"],
  ["/redirect/", "/redirect"],
  ["/files/state.json", "/files/state.json"],
])("passes %s to the master as %s", async (path, passed) => {
  const { body } = await get("mesos", path, { headers: { authorization: PASSWORD } });
  expect(body).toBe(`master 1 ${passed} no password`);
});

it("does not send the user's password to a service in requests or health checks", async () => {
  expect(await get("marathon", "/", { headers: { authorization: PASSWORD } })).toMatchObject({
    status: 200,
    body: "marathon",
  });
});

/** Logs in like a browser and returns the session cookie. */
async function logIn(authorization: string): Promise<string> {
  const result = await get("mesos", SESSION_PATH, { method: "POST", headers: { ...fetched, authorization } });
  expect(result.status).toBe(204);
  const [cookie = ""] = result.headers["set-cookie"] ?? [];
  expect(cookie).toMatch(/; Domain=cluster.example; Path=\/; Max-Age=43200; Secure; HttpOnly; SameSite=Lax$/);
  return cookie.split(";")[0] ?? "";
}

it("serves browsers the login page at the requested URL, and never triggers a basic auth dialog", async () => {
  expect((await get("marathon", "/ui", { headers: visit })).body).toBe("console /_drover/login no cookie");
  const rejected = await get("marathon", "/v2/apps", { headers: fetched });
  expect([rejected.status, rejected.headers["www-authenticate"]]).toEqual([401, undefined]);
  const wrong = { ...fetched, authorization: basic({ ...OWNER, password: "wrong" }) };
  expect((await get("mesos", SESSION_PATH, { method: "POST", headers: wrong })).status).toBe(401);
});

it("accepts a session at every service and strips its cookie before forwarding", async () => {
  const cookie = await logIn(PASSWORD);
  expect((await get("marathon", "/", { headers: { cookie } })).body).toBe("marathon");
  expect((await get("console", "/x", { headers: { cookie: `a=1; ${cookie}; b=2` } })).body).toBe("console /x a=1; b=2");
  const twice = `a=1; ${cookie}; __Secure-drover.other.example=2; b=2`;
  expect((await get("shop", "/", { headers: { cookie: twice } })).body).toBe("app for anybody, who has a=1; b=2");
  const end = await get("mesos", SESSION_PATH, { method: "DELETE", headers: { ...fetched, cookie } });
  expect(end.headers["set-cookie"]?.[0]).toContain("Max-Age=0");
});

it("records the user name in the session", async () => {
  const nameIn = async (authorization: string) => atob((await logIn(authorization)).split(/[:.]/).at(-2) ?? "");
  const ways = [basic(viewerLogin(OWNER)), `Bearer ${loginTicket(OWNER, 60)}`];
  expect(await Promise.all(ways.map(nameIn))).toEqual(["viewer", "admin"]);
});

it("rejects a session that was tampered with or tries to renew itself", async () => {
  const cookie = await logIn(PASSWORD);
  const status = async (cookie: string) => (await get("mesos", "/", { headers: { cookie } })).status;
  expect(await status(cookie.replace("write:", "write:9"))).toBe(401);
  const viewer = await logIn(basic(viewerLogin(OWNER)));
  expect(await status(viewer.replace("read", "write"))).toBe(401);
  expect((await get("mesos", SESSION_PATH, { method: "POST", headers: { ...fetched, cookie } })).status).toBe(401);
  const [name] = cookie.split("=");
  expect(await status(`${name}=${loginTicket(OWNER, 60)}`)).toBe(401);
});

it("accepts an unexpired ticket for login only", async () => {
  expect(await logIn(`Bearer ${loginTicket(OWNER, 60)}`)).toContain("=write:");
  const late = { ...fetched, authorization: `Bearer ${loginTicket(OWNER, -1)}` };
  expect((await get("mesos", SESSION_PATH, { method: "POST", headers: late })).status).toBe(401);
  const elsewhere = { authorization: `Bearer ${loginTicket(OWNER, 60)}` };
  expect((await get("mesos", "/", { headers: elsewhere })).status).toBe(401);
});

it("gives the viewer read-only access", async () => {
  const authorization = basic(viewerLogin(OWNER));
  const cookie = await logIn(authorization);
  for (const headers of [{ authorization }, { cookie }]) {
    const status = async (method: string, path = "/", more = {}) =>
      (await get("marathon", path, { method, headers: { ...headers, ...more } })).status;
    expect(await status("GET")).toBe(200);
    for (const method of ["POST", "PUT", "DELETE", "PATCH"])
      expect([method, await status(method)]).toEqual([method, 403]);
    expect(
      await status("GET", "/", {
        connection: "upgrade",
        upgrade: "websocket",
        "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
      }),
    ).toBe(403);
    for (const path of ["/logging", "//%6cogging"]) expect(await status("GET", `${path}/toggle?level=9`)).toBe(403);
  }
});

it("allows cross-site navigation but rejects other cross-site requests", async () => {
  const cookie = await logIn(PASSWORD);
  const status = async (method: string, headers: OutgoingHttpHeaders) =>
    (await get("mesos", "/", { method, headers: { cookie, ...headers } })).status;
  for (const site of ["same-site", "cross-site"]) {
    const origin = { "sec-fetch-site": site };
    expect(await status("GET", { ...visit, ...origin })).toBe(200);
    expect(await status("POST", { ...visit, ...origin })).toBe(403);
    expect(await status("GET", { ...visit, ...origin, "sec-fetch-dest": "iframe" })).toBe(403);
    expect(await status("GET", { ...fetched, ...origin })).toBe(403);
  }
  expect(await status("POST", fetched)).toBe(200);
});

it("forwards app requests unchanged without a login", async () => {
  expect((await get("shop", "/")).body).toBe("app for anybody");
  expect((await get("SHOP", "/", { headers: { authorization: "Bearer x" } })).body).toBe("app for Bearer x");
});

it("supports HTTP/2 and rejects oversized headers", async () => {
  const session = connectHttp2(`https://127.0.0.1:${ports.https}`, { rejectUnauthorized: false });
  const send = (more: OutgoingHttpHeaders) =>
    new Promise((resolve, reject) => {
      const stream = session.request({ ":path": "/", ":authority": `shop.${DOMAIN}`, ...more });
      stream.once("response", (headers) => resolve(headers[":status"])).once("error", reject);
    });
  expect(await send({})).toBe(200);
  session.destroy();
  const headers = { host: `shop.${DOMAIN}`, "x-large": "x".repeat(20_000) };
  const rejected = await new Promise((resolve) => {
    httpsRequest({ ...{ host: "127.0.0.1", port: ports.https, headers, agent: false }, rejectUnauthorized: false })
      .once("response", (response) => resolve(response.resume().statusCode))
      .end();
  });
  expect(rejected).toBe(400);
});

it("proxies WebSockets", async () => {
  const upgrade = { connection: "Upgrade", upgrade: "websocket", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==" };
  const headers = { host: `shop.${DOMAIN}`, ...upgrade };
  const options = { host: "127.0.0.1", port: ports.https, headers, agent: false as const, rejectUnauthorized: false };
  const echoed = await new Promise((resolve, reject) => {
    const request = httpsRequest(options);
    request.once("error", reject).once("response", ({ statusCode }) => resolve(statusCode));
    request.once("upgrade", (_, socket) => {
      socket.once("data", (data) => {
        resolve(String(data));
        socket.destroy();
      });
      socket.write("hello");
    });
    request.end();
  });
  expect(echoed).toBe("hello");
});

it("requires the password for a protected app, however its host is spelled", async () => {
  expect((await get("jobs", "/", { headers: { authorization: PASSWORD } })).status).toBe(200);
  expect((await get("jobs", "/")).status).toBe(401);
  expect((await get("jobs", "/", { headers: { host: `jobs.${DOMAIN}/` } })).status).toBe(400);
});

it("returns 404 for an unknown host", async () => {
  expect((await get("nothing", "/")).status).toBe(404);
});

it("holds requests instead of returning 503 while all of a service's servers stall", async () => {
  const timeouts = async () => (await docker("logs", proxy)).match(/alias_(marathon\/a|mesos\/m1) is DOWN.*timeout/g);
  // A fallback is lenient only after its first check, which has run once Marathon has had three rounds.
  await waitFor("a check of every server", async () => pings >= 6);
  let resume = () => {};
  stall = new Promise<void>((resolve) => {
    resume = resolve;
  });
  try {
    await waitFor("both servers to fail a check", async () => new Set(await timeouts()).size >= 2);
    const responses = ["marathon", "mesos"].map((name) => get(name, "/", { headers: { authorization: PASSWORD } }));
    // A 503 would have been sent by the time that the proxy has responded to a later request.
    await get("shop", "/", { tls: false });
    await get("any", "/_drover/health");
    resume();
    expect((await Promise.all(responses)).map(({ body }) => body)).toEqual(["marathon", "master 1 / no password"]);
  } finally {
    resume();
  }
});

it("does not retry a request on a leader that crashed and returned as a standby", async () => {
  const changes = async () => (await docker("logs", proxy)).match(/(?<=alias_mesos\/m1 is )(UP|DOWN)/g) ?? [];
  await waitFor("the leader to be in service", async () => (await changes()).at(-1) !== "DOWN");
  const leader = servers[1] as Server;
  const { address, port } = leader.address() as AddressInfo;
  leader.close();
  leader.closeAllConnections();
  elected = -1;
  try {
    const response = get("mesos", "/", { headers: { authorization: PASSWORD } });
    await waitFor("the proxy to notice the crash", async () => (await changes()).at(-1) === "DOWN");
    // The first request has been refused by the time that the proxy has responded to a later one.
    await get("any", "/_drover/health");
    leader.listen(port, address);
    expect((await response).status).toBe(503);
  } finally {
    elected = 1;
  }
});

it("reports unhealthy but keeps serving while no master is elected, then finds the new leader", async () => {
  const serving = async () => (await get("any", "/_drover/serving", { tls: false })).status;
  await waitFor("a proxy that serves", async () => (await serving()) === 200);
  elected = -1;
  await waitFor("an unhealthy proxy", async () => (await get("any", "/_drover/health")).status === 503, 60_000);
  expect(await serving()).toBe(200);
  expect((await get("shop", "/")).status).toBe(200);
  elected = 2;
  const result = await waitFor(
    "the new leader",
    async () => {
      const found = await get("mesos", "/", { headers: { authorization: PASSWORD } });
      return found.body.startsWith("master 2") ? found : undefined;
    },
    60_000,
  );
  expect(result.status).toBe(200);
});

it("fails load balancer probes before stopping but keeps serving; remote clients cannot trigger this", async () => {
  const probe = async (path: string) => (await get("any", `/_drover/${path}`, { tls: false })).status;
  expect(await probe("leaving")).toBe(200);
  const stopped = docker("stop", "--time=20", proxy);
  await waitFor("a failing probe", async () => (await probe("serving")) === 503);
  expect((await get("shop", "/")).status).toBe(200);
  await stopped;
  expect(await docker("wait", proxy)).toBe("0");
});
