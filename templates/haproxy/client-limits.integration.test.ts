import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { accessSecrets } from "@drover/lib/access";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { render } from "../../services/edge/routes/render";
import { HEALTH } from "./alias";
import { renderIngressProxy } from "./ingress-proxy";
import { writeTestCertificate } from "./test/certificate";

// The proxy uses the host network, so every address in 127.0.0.0/8 can act as a client.

const balancer = "127.0.0.1";
const clientLimits = { inside: "127.0.0.0/24", connections: 3, requestsPerSecond: 10 };
const maxPerAddress = 12;
const sockets: Socket[] = [];
let events: ServerResponse | undefined;
let httpsPort: number;
let servicePort: number;
let app: HttpServer;
let proxy: string;
let dir: string;

async function open(localAddress: string, protocol = "http/1.1"): Promise<Socket> {
  const plain = connect({ host: "127.0.0.1", port: httpsPort, localAddress });
  const socket = connectTls({ socket: plain, rejectUnauthorized: false, ALPNProtocols: [protocol] });
  sockets.push(socket.on("error", () => {}));
  await once(socket, "secureConnect");
  return socket;
}

const nextText = async (socket: Socket) => String(await once(socket, "data"));

beforeAll(async () => {
  const image = await buildTestImage("haproxy");
  app = await listen(
    ({ url }, response) => {
      if (url !== "/events") return void response.end();
      events = response.writeHead(200, { "content-type": "text/event-stream" });
      events.flushHeaders();
    },
    0,
    "127.0.0.1",
  );
  httpsPort = await freePort();
  dir = await mkdtemp(join(tmpdir(), "client-limits-"));
  await mkdir(join(dir, "current"));
  await writeFile(join(dir, "current/hosts.map"), "shop/ shop\n");
  await writeFile(join(dir, "server-state"), "1\n");
  await writeTestCertificate(dir, "shop", dir);
  const config = renderIngressProxy({
    ...{ domain: "c.example", httpPort: await freePort(), httpsPort, publicHttpsPort: httpsPort, clientLimits },
    ...{ socketDir: "/tmp", routesDir: dir, access: accessSecrets({ username: "admin", password: "s3cret" }) },
    ...{ aliases: [{ name: "console", servers: [], check: HEALTH, isDefault: true }], requiredAliases: [] },
  })
    .replace(/timeout http-request \d+s/, "timeout http-request 2s")
    .replace(/timeout client \d+s/, "timeout client 2s");
  servicePort = await freePort();
  const ports = [{ port: servicePort, mode: "http" as const, backend: "shop", isOwn: true }];
  const { sections } = render({ appId: "/shop", hosts: [], backends: [], ports });
  const whole = `${config}${sections}backend shop\n  server app 127.0.0.1:${app.port}\n`;
  await writeFile(join(dir, "haproxy.cfg"), whole.replace(/(sc0_conn_cur gt) \d{4}/g, `$1 ${maxPerAddress}`));
  proxy = await docker(
    ...["run", "--detach", "--label", "drover.test=edge", "--network", "host", "--volume", `${dir}:${dir}:ro`],
    ...[image, "haproxy", "-db", "-f", join(dir, "haproxy.cfg")],
  );
  await waitFor("the proxy", () => open(balancer));
}, 120_000);

afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  await docker("rm", "--force", proxy);
  await app.close(0);
  await rm(dir, { recursive: true });
});

it("limits an external client's connections, but not a load balancer's", async () => {
  const taken = async (address: string) => {
    const tried = await Promise.allSettled(Array.from({ length: 6 }, () => open(address)));
    return tried.filter(({ status }) => status === "fulfilled").length;
  };
  expect(await taken("127.0.1.2")).toBeLessThanOrEqual(clientLimits.connections);
  await open("127.0.1.3");
  expect(await taken(balancer)).toBe(6);
});

it("returns 429 to a flooding client while serving other clients and the load balancer", async () => {
  const statuses = async (address: string, length: number) => {
    const socket = await open(address, "h2");
    const session = connectHttp2("https://shop", { createConnection: () => socket });
    const responses = await Promise.all(Array.from({ length }, () => once(session.request(), "response")));
    session.destroy();
    return new Set(responses.map(([headers]) => headers[":status"]));
  };
  expect(await statuses("127.0.1.4", 50)).toContain(429);
  expect(await statuses("127.0.1.5", 5)).toEqual(new Set([200]));
  expect(await statuses(balancer, 50)).toEqual(new Set([200]));
});

it("keeps connections free when an internal address reaches its limit, including on service ports", async () => {
  const isServed = (localAddress: string) =>
    new Promise((resolve) => {
      const socket = connect({ host: "127.0.0.1", port: servicePort, localAddress }).on("error", () => {});
      sockets.push(socket.once("data", () => resolve(true)).once("close", () => resolve(false)));
      socket.write("GET / HTTP/1.1\r\nHost: shop\r\n\r\n");
    });
  for (let taken = 0; taken < maxPerAddress; taken++) expect(await isServed("127.0.0.6")).toBe(true);
  expect(await isServed("127.0.0.6")).toBe(false);
  await expect(open("127.0.0.6")).rejects.toThrow();
  expect(await isServed("127.0.0.7")).toBe(true);
});

it("times out a stalled handshake and slow headers, but not an idle event stream", async () => {
  const stream = await open(balancer);
  stream.write("GET /events HTTP/1.1\r\nHost: shop\r\n\r\n");
  expect(await nextText(stream)).toContain("text/event-stream");
  const stalled = connect(httpsPort, "127.0.0.1").on("error", () => {});
  stalled.write(Buffer.from([0x16, 3, 1]));
  await new Promise((resolve) => stalled.resume().once("close", resolve));
  const slow = await open(balancer);
  slow.write("GET / HTTP/1.1\r\n");
  const trickle = setInterval(() => slow.write("X-More: 1\r\n"), 600);
  onTestFinished(() => clearInterval(trickle));
  await new Promise((resolve) => slow.resume().once("close", resolve));
  events?.write("data: still here\n\n");
  expect(await nextText(stream)).toContain("data: still here");
});
