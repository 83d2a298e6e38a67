import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { Agent, get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { accessSecrets } from "@drover/lib/access";
import { createLogger } from "@drover/lib/log";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import { acmeIdentity } from "../../../components/proxy/acme-account";
import { HEALTH } from "../../../templates/haproxy/alias";
import { renderIngressProxy } from "../../../templates/haproxy/ingress-proxy";
import { testCertificate } from "../../../templates/haproxy/test/certificate";
import { CertificateFiles } from "../haproxy/certificate-files";
import { MasterSocket } from "../haproxy/master-socket";
import { Pebble } from "../test/pebble";
import { Certificates } from "./certificates";
import { SharedCertificates } from "./shared-certificates";

const domain = "cluster.example";
const dayMs = 24 * 3600_000;
const { key, thumbprint } = acmeIdentity("the key of the cluster's authority");

let dir: string;
let zookeeper: TestZookeeper;
let pebble: Pebble;
let proxy: string;
let httpsPort: number;
/** The certificate managers of two ingress proxies. */
let first: Certificates;
let second: Certificates;
let edge: (keys?: { key: string; otherKey?: string }) => Certificates;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), "certificates-"));
  await mkdir(join(dir, "current"));
  await writeFile(join(dir, "current/hosts.map"), "");
  await writeFile(join(dir, "server-state"), "1\n");
  const httpPort = await freePort();
  httpsPort = await freePort();
  zookeeper = await startZookeeper("edge");
  pebble = await Pebble.start(dir, httpPort, ["lost.example"]);
  const given = [await testCertificate(`*.${domain}`), await testCertificate("*.given.example")];
  const acme = {
    ...{ directory: pebble.directory, ca: pebble.ca, email: "ops@cluster.example", key, hosts: [domain] },
    zookeeper: `zk://${zookeeper.server}/certificates`,
  };
  const apps = ["shop.example", "lost.example", "a.given.example"];
  const master = new MasterSocket(join(dir, "master.sock"));
  edge = (keys) =>
    new Certificates(
      { given, acme: { ...acme, ...keys } },
      new CertificateFiles(dir),
      master,
      () => apps,
      createLogger("edge", "silent"),
    );
  first = edge();
  second = edge();
  await first.prepare();

  const server = { name: "ops100", address: "127.0.0.1", port: 1 };
  const config = renderIngressProxy({
    ...{ domain, httpPort, httpsPort, publicHttpsPort: httpsPort, socketDir: dir, routesDir: dir },
    ...{ acmeThumbprint: thumbprint, access: accessSecrets({ username: "admin", password: "s3cret" }) },
    aliases: [{ name: "console", isDefault: true, check: HEALTH, servers: [server] }],
    requiredAliases: [],
  });
  await writeFile(join(dir, "haproxy.cfg"), config);
  proxy = await docker(
    ...["run", "--detach", "--label", "drover.test=edge", "--network", "host", "--user", "root"],
    ...["--volume", `${dir}:${dir}`, await buildTestImage("haproxy")],
    ...["haproxy", "-W", "-db", "-S", `${dir}/master.sock,mode,660`, "-f", `${dir}/haproxy.cfg`],
  );
  await waitFor("HAProxy", () => servedCertificate("any.example"), 60_000);
  // The master accepts commands later than its worker serves.
  await waitFor("HAProxy's master", () => master.isRunning(), 60_000);
}, 900_000);

afterEach(() => void vi.useRealTimers());
afterAll(async () => {
  // Some are undefined if the setup failed.
  await Promise.all([proxy && docker("rm", "--force", "--volumes", proxy), zookeeper?.remove(), pebble?.stop()]);
  await rm(dir, { recursive: true });
});

/** The certificate that is served for an SNI host name. */
function servedCertificate(servername: string): Promise<{ issuer: string; serial: string }> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: "127.0.0.1", port: httpsPort, servername, rejectUnauthorized: false }, () => {
      const { issuer, serialNumber } = socket.getPeerCertificate();
      socket.destroy();
      resolve({ issuer: String(issuer.CN), serial: serialNumber });
    });
    socket.on("error", reject);
  });
}

/** Sends a request on a keep-alive connection and returns the connection's local port. */
function keepAlivePort(agent: Agent): Promise<number | undefined> {
  const options = { host: "127.0.0.1", port: httpsPort, path: "/_drover/health", agent, rejectUnauthorized: false };
  return new Promise((resolve, reject) => {
    get(options, (response) => {
      const port = response.socket.localPort;
      response.resume().on("end", () => resolve(port));
    }).on("error", reject);
  });
}

it("orders a certificate for each uncovered host and installs it without dropping connections", async () => {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const port = await keepAlivePort(agent);
  expect((await servedCertificate("shop.example")).issuer).toBe(`*.${domain}`);

  await first.reconcile();
  for (const host of [domain, "shop.example"]) expect((await servedCertificate(host)).issuer).toMatch(/^Pebble/);
  expect((await servedCertificate("a.given.example")).issuer).toBe("*.given.example");
  expect((await servedCertificate("lost.example")).issuer).toBe(`*.${domain}`);
  const [given, ...ordered] = first.state();
  expect(given).toMatchObject({ name: "*.given.example" });
  expect(ordered.map(({ name, problem }) => [name, problem !== undefined])).toEqual([
    [domain, false],
    ["shop.example", false],
    ["lost.example", true],
  ]);
  expect(await keepAlivePort(agent)).toBe(port);
  agent.destroy();
});

it("renews an old certificate unless another edge holds the lock, and shares it with other edges", async () => {
  const { serial } = await servedCertificate("shop.example");
  await second.reconcile();
  expect((await servedCertificate("shop.example")).serial).toBe(serial);

  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 61 * dayMs });
  const account = { directory: "", email: "", hosts: [], key, zookeeper: `zk://${zookeeper.server}/certificates` };
  await SharedCertificates.open(account, async (shared) => {
    expect(await shared.lock()).toBe(true);
    await second.reconcile();
    expect((await servedCertificate("shop.example")).serial).toBe(serial);
  });
  await second.reconcile();
  const renewed = await servedCertificate("shop.example");
  expect(renewed.serial).not.toBe(serial);
  expect(renewed.issuer).toMatch(/^Pebble/);
  vi.useRealTimers();
  await first.reconcile();
  expect(first.state()).toEqual(second.state());
});

it("keeps certificates during an account rotation and orders new ones afterwards", async () => {
  const { serial } = await servedCertificate("shop.example");
  // Rotate and rotate back, because this proxy responds to challenges for only one account.
  const other = acmeIdentity("the key of another authority").key;
  for (const keys of [
    { key: other, otherKey: key },
    { key, otherKey: other },
  ]) {
    await edge(keys).reconcile();
    expect((await servedCertificate("shop.example")).serial).toBe(serial);
  }
  await first.reconcile();
  expect(await servedCertificate("shop.example")).toEqual({
    issuer: expect.stringMatching(/^Pebble/),
    serial: expect.not.stringMatching(serial),
  });
});

it("starts without saved certificates that are damaged, and restores them from ZooKeeper", async () => {
  const files = new CertificateFiles(dir);
  const pem = await readFile(files.path("shop.example"), "utf8");
  await writeFile(files.path("shop.example"), pem.slice(0, -100));
  await writeFile(files.path(domain), "");
  const restarted = edge();
  await restarted.prepare();
  expect(await docker("exec", proxy, "haproxy", "-c", "-V", "-f", `${dir}/haproxy.cfg`)).toContain("is valid");
  await restarted.reconcile();
  expect(await readFile(files.path("shop.example"), "utf8")).toBe(pem);
});
