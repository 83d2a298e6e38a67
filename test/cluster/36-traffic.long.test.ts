import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openRequest } from "@drover/lib/http/client";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { exec } from "../../cli/host/exec";
import { run, succeeded } from "./support/cli";
import { additions, countOnBoth } from "./support/counter";
import { stack } from "./support/environment";
import { Load } from "./support/load";
import { LocalCluster } from "./support/local";
import { ensure, until } from "./support/until";

const folder = mkdtempSync(join(tmpdir(), "drover-traffic-"));
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.running();
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Responds with 200 at /health, and elsewhere with 503 until it has run for $WARM seconds. Speaks TLS if there is a key. */
const server = `
import http.server, os, ssl, time
ready = time.time() + int(os.environ.get("WARM", 0))
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path == "/health" or time.time() > ready else 503)
        self.send_header("Content-Length", "0")
        self.end_headers()
server = http.server.ThreadingHTTPServer(("", int(os.environ["PORT0"])), Handler)
if os.path.exists("key.pem"):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("key.pem")
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
`;
const serve = 'exec python3 -c "$SERVER"';
const checked = { path: "/health", intervalSeconds: 2, timeoutSeconds: 20 };

const app = (id: string, more: object = {}) => ({
  ...{ id, cmd: serve, env: { SERVER: server }, cpus: 0.05, mem: 48 },
  portDefinitions: [{ port: 0, name: "http" }],
  healthChecks: [{ protocol: "HTTP", ...checked }],
  ...more,
});

/** Deploys a definition, and removes it after the test. */
function deploy(definition: { id: string; containers?: unknown }) {
  const file = join(folder, `${definition.id}.json`);
  writeFileSync(file, JSON.stringify(definition));
  const path = `/v2/${definition.containers ? "pods" : "apps"}/${definition.id}?force=true`;
  onTestFinished(async () => void (await cluster.frontDoor.marathon(path, { method: "DELETE" })));
  return run("./drover", ["deploy", file]);
}

const urlOf = (name: string) => `https://${cluster.frontDoor.host(name)}:${cluster.frontDoor.httpsPort}`;

async function expectServed(definition: Parameters<typeof deploy>[0], name: string): Promise<void> {
  expect((await succeeded(deploy(definition))).stdout.trim()).toBe(urlOf(name));
  await servedByAllProxies(name);
  expect((await succeeded(run("./drover", ["open", definition.id]))).stdout.trim()).toBe(urlOf(name));
}

const servedByAllProxies = (name: string) =>
  until(`${name} on every ingress proxy`, 60, async () => {
    const responses = await Promise.all([1, 2, 3, 4, 5, 6].map(() => cluster.frontDoor.request(name, "/")));
    ensure(
      responses.every(({ status }) => status === 200),
      responses,
    );
    return true;
  });

it("no request fails while an app with a readiness check restarts, or replaces a killed task", async () => {
  const readinessChecks = [{ portName: "http", path: "/", intervalSeconds: 2, timeoutSeconds: 1 }];
  await succeeded(deploy(app("warming", { instances: 2, env: { SERVER: server, WARM: "8" }, readinessChecks })));
  await servedByAllProxies("warming");
  const tasks = async () =>
    (await cluster.frontDoor.marathon<{ tasks: { id: string; ready: boolean }[] }>("/v2/apps/warming/tasks")).tasks;
  const before = (await tasks()).map(({ id }) => id);
  const load = new Load(cluster.frontDoor, "warming", 600);
  onTestFinished(() => load.stop());

  await succeeded(run("./drover", ["restart", "warming"]));
  const restarted = await tasks();
  expect(restarted.filter(({ id }) => before.includes(id))).toEqual([]);
  const killed = restarted[0]?.id;
  await cluster.frontDoor.marathon(`/v2/apps/warming/tasks/${killed}`, { method: "DELETE" });
  await until("a ready replacement", 120, async () => {
    const now = await tasks();
    ensure(now.length === 2 && now.every(({ id, ready }) => ready && id !== killed), now);
    return true;
  });

  await load.stop();
  console.log(`${load.requests} requests, ${load.failures.length} failed`);
  expect(load.failures).toEqual([]);
});

it("a member of a deployment group has the group's address", () =>
  expectServed(app("store-blue", { labels: { HAPROXY_DEPLOYMENT_GROUP: "store" } }), "store"));

it("an app with an HTTPS health check is served at its name", () => {
  const key = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a -keyout - >key.pem";
  return expectServed(
    app("with-tls", { cmd: `${key} && ${serve}`, healthChecks: [{ protocol: "HTTPS", ...checked }] }),
    "with-tls",
  );
});

it("a pod is served at its name and its virtual host", async () => {
  const container = {
    ...{ name: "web", resources: { cpus: 0.05, mem: 48 }, image: { kind: "DOCKER", id: "nginx:latest" } },
    endpoints: [{ name: "http", containerPort: 80, hostPort: 0 }],
    healthCheck: { http: { endpoint: "http", path: "/" }, intervalSeconds: 10, timeoutSeconds: 9 },
  };
  const labels = { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: cluster.frontDoor.host("pod-alias") };
  const pod = { id: "routed-pod", labels, networks: [{ mode: "container/bridge" }], containers: [container] };
  await expectServed(pod, "routed-pod");
  await servedByAllProxies("pod-alias");
});

it("deploy and open fail, and print no address, for a service port that stays closed", async () => {
  const closed = app("closed-port", { portDefinitions: [{ port: 28_080 }], labels: { HAPROXY_0_MODE: "tcp" } });
  const failure = { code: 1, stdout: "", output: expect.stringContaining("28080 is not within 10000 to 20000") };
  expect(await deploy(closed)).toMatchObject(failure);
  expect(await run("./drover", ["open", closed.id])).toMatchObject(failure);
  const listed = JSON.parse((await run("./drover", ["apps", "--json"])).stdout);
  expect(listed).toContainEqual(expect.objectContaining({ id: "/closed-port", address: null }));
});

it("every request for the event stream gets it through the load balancer", async () => {
  const { frontDoorAddress, caCertificate: ca, credentials } = cluster.outputs;
  const { httpsPort } = cluster.frontDoor;
  const host = cluster.frontDoor.host("marathon");
  for (let request = 0; request < 12; request++) {
    const stream = await openRequest(new URL(`https://${frontDoorAddress}:${httpsPort}/v2/events`), {
      ...{ ca, servername: host, agent: false, timeoutMs: 60_000 },
      headers: { host, accept: "text/event-stream" },
      auth: `${credentials.username}:${credentials.password}`,
    });
    expect(stream.statusCode).toBe(200);
    for await (const first of stream) {
      expect(String(first)).toContain("event: event_stream_attached");
      break;
    }
  }
});

it.each(["flock", "lockf"])("two slaves that count on the shared volume under %s lose no write", async (call) => {
  const on = (slave: string) => (script: string) =>
    exec("docker", ["exec", `drover-${stack}-${slave}`, "sh", "-ec", script], { timeoutMs: 300_000 });
  const [one, other] = [on("slave-000"), on("slave-001")];
  await one("mkdir /mnt/gv0/counter");
  onTestFinished(async () => void (await one("rm -r /mnt/gv0/counter")));
  expect(await countOnBoth([one, other], "/mnt/gv0/counter/value", call, "reopen")).toBe(2 * additions);
});
