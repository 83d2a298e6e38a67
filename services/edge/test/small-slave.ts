import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { get as httpGet, type RequestOptions } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accessSecrets } from "@drover/lib/access";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { buildTestImage, docker, testNetwork } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitFor, waitForStatus } from "@drover/lib/test/wait";
import { HEALTH } from "../../../templates/haproxy/alias";
import { renderIngressProxy } from "../../../templates/haproxy/ingress-proxy";
import { renderLoadBalancer } from "../../../templates/haproxy/load-balancer";
import { proxyCpus, proxyMemoryMb, SERVING_PATH } from "../../../templates/haproxy/settings";
import { renderSlaveProxy } from "../../../templates/haproxy/slave-proxy";
import { testCertificate } from "../../../templates/haproxy/test/certificate";
import { MasterSocket } from "../haproxy/master-socket";
import { buildEdgeImage } from "./edge";
import { TestMarathon } from "./marathon";

export const domain = "c.example";
/** The only service port that is published to the host. */
export const servicePort = 10_001;

const configFile = "/usr/local/etc/haproxy/haproxy.cfg";

const common = { httpPort: 80, socketDir: "/run/haproxy", routesDir: "/routes", cpus: proxyCpus };

export const slaveConfig = renderSlaveProxy(common);

const frontConfig = renderIngressProxy({
  ...{ ...common, domain, httpsPort: 443, publicHttpsPort: 443 },
  access: accessSecrets({ username: "admin", password: "s3cret" }),
  aliases: [{ name: "console", isDefault: true, check: HEALTH, servers: [] }],
  requiredAliases: [],
});

export interface ProxyResponse {
  status: number;
  body: string;
  /** The first cookie in the response. */
  cookie?: string;
}

/** HAProxy and the edge in one network namespace, as on a slave. Two mock Marathons and the tasks run on the host. */
export class SmallSlave {
  readonly marathons = [new TestMarathon(), new TestMarathon()] as const;
  readonly ports = { http: 0, service: 0, edge: 0 };
  /** The host's address as seen from the containers. */
  host = "";
  /** The container that holds the network namespace, and its address. */
  network = { container: "", address: "" };
  /** The edge's container. */
  edge = "";
  /** HAProxy's container. */
  proxy = "";
  /** Contains haproxy.cfg, and the generated files in `routes`. */
  dir = "";
  private readonly containers: string[] = [];
  private readonly tasks: HttpServer[] = [];

  /** `role: "front"` configures both as on a core machine. `memoryMb` is HAProxy's memory limit. */
  async start({
    role = "slave",
    memoryMb = proxyMemoryMb,
  }: {
    role?: "slave" | "front";
    memoryMb?: number;
  } = {}): Promise<void> {
    const [haproxyImage, edgeImage] = await Promise.all([buildTestImage("haproxy"), buildEdgeImage()]);
    const bridge = await testNetwork();
    this.host = bridge.host;
    const urls = [await this.marathons[0].start(this.host), await this.marathons[1].start(this.host)];
    Object.assign(this.ports, { http: await freePort(), service: await freePort(), edge: await freePort() });

    this.dir = await mkdtemp(join(tmpdir(), "edge-"));
    for (const folder of ["run", "routes"]) await mkdir(join(this.dir, folder));
    // Separate copies, as on a core machine, where an upgrade replaces them one at a time.
    for (const file of ["haproxy.cfg", "edge-haproxy.cfg"])
      await writeFile(join(this.dir, file), role === "slave" ? slaveConfig : frontConfig);
    const certificates =
      role === "front" ? JSON.stringify({ given: [await testCertificate(`*.${domain}`)] }) : undefined;
    const mounts = (config: string) =>
      ["run:/run/haproxy", `${config}:${configFile}:ro`, "routes:/routes"].map(
        (each) => `--volume=${this.dir}/${each}`,
      );

    const published = [`${this.ports.http}:80`, `${this.ports.service}:${servicePort}`, `${this.ports.edge}:9091`];
    const publish = published.flatMap((pair) => ["--publish", `127.0.0.1:${pair}`]);
    const network = await this.run("--network", bridge.name, ...publish, haproxyImage, "sleep", "infinity");
    this.network = { container: network, address: await addressOf(network) };
    this.edge = await this.run(
      ...[
        "--network",
        `container:${network}`,
        "--cap-drop",
        "ALL",
        ...mounts("edge-haproxy.cfg"),
        "--env",
        `EDGE_ROLE=${role}`,
      ],
      ...(certificates ? ["--env", `EDGE_CERTIFICATES=${certificates}`] : []),
      ...["--env", `EDGE_MARATHON_URLS=${urls.join(",")}`, "--env", `EDGE_DOMAIN=${domain}`],
      ...["--env", "EDGE_ROUTES_DIR=/routes", "--env", "EDGE_LISTEN=0.0.0.0:9091", edgeImage],
    );
    const routes = join(this.dir, "routes/current/routes.cfg");
    await waitFor("the first set of routes", () => readFile(routes).then(() => true));
    this.proxy = await this.run(
      ...["--network", `container:${network}`, "--user", "root", ...mounts("haproxy.cfg"), "--cap-drop", "ALL"],
      ...["--memory", `${memoryMb}m`],
      ...[...["KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"].flatMap((name) => ["--cap-add", name]), haproxyImage],
      ...["haproxy", "-W", "-db", "-S", "/run/haproxy/master.sock,mode,660", "-f", configFile],
      ...["-f", "/routes/current/routes.cfg"],
    );
    await waitFor("a healthy edge", async () => (await this.getFromEdge("/health")).status === 200, 60_000);
    await waitFor("an event stream", () => this.marathons[0].listeners > 0);
  }

  async stop(): Promise<void> {
    if (this.containers.length > 0) await docker("rm", "--force", "--volumes", ...this.containers);
    await Promise.all([...this.tasks.map((task) => task.close(0)), ...this.marathons.map((one) => one.stop())]);
    if (this.dir) await rm(this.dir, { recursive: true });
  }

  /** The last log lines of the edge and HAProxy. */
  async logs(): Promise<string> {
    const logs = this.containers.slice(1).map((container) => docker("logs", "--tail", "40", container));
    return (await Promise.all(logs)).join("\n");
  }

  /** Starts a task that responds with its name, or with `handler`. Returns its address. */
  async startTask(name: string, handler: Parameters<typeof listen>[0] = (_, response) => response.end(name)) {
    const server = await listen(handler, 0, this.host);
    this.tasks.push(server);
    return `${this.host}:${server.port}`;
  }

  /** Like `startTask`, for many clients. A busy Node.js process accepts only a few new connections per second. */
  async startQuickTask(name: string): Promise<string> {
    const file = join(this.dir, `${name}.cfg`);
    const lines = [
      "bind :8000",
      "mode http",
      "timeout client 1m",
      `http-request return content-type text/plain string ${name}`,
    ];
    await writeFile(file, ["global", "maxconn 5000", "frontend task", ...lines, ""].join("\n"));
    const container = await this.run(
      ...["--network", (await testNetwork()).name, "--volume", `${file}:${configFile}:ro`],
      ...[await buildTestImage("haproxy"), "haproxy", "-db", "-f", configFile],
    );
    return `${await addressOf(container)}:8000`;
  }

  /** Disconnects a task of {@link startQuickTask} without closing its connections, as a power cut does. */
  async disconnect(task: string): Promise<void> {
    const { name } = await testNetwork();
    for (const container of this.containers) {
      if (task.startsWith(`${await addressOf(container)}:`)) await docker("network", "disconnect", name, container);
    }
  }

  /** Starts the load balancer of a local cluster in front of this proxy. Returns its ports on the host. */
  async startLoadBalancer(): Promise<{ https: number; service: number }> {
    const [http, https, service] = [await freePort(), await freePort(), await freePort()];
    const file = join(this.dir, "load-balancer.cfg");
    const config = renderLoadBalancer({
      ...{ httpPort: 80, httpsPort: 443, serverHttpPort: 80, serverHttpsPort: 443, ports: [servicePort] },
      servers: [{ name: "ops100", address: this.network.address }],
    });
    await writeFile(file, config);
    await this.run(
      ...["--network", (await testNetwork()).name, "--user", "root", "--volume", `${file}:${configFile}:ro`],
      ...[`${http}:80`, `${https}:443`, `${service}:${servicePort}`].map((pair) => `--publish=127.0.0.1:${pair}`),
      await buildTestImage("haproxy"),
    );
    await waitForStatus(`http://127.0.0.1:${http}${SERVING_PATH}`, 200, 60_000);
    return { https, service };
  }

  /** Requests an app's page through HAProxy. */
  get(name: string, options: RequestOptions = {}): Promise<ProxyResponse> {
    return new Promise((resolve, reject) => {
      const headers = { host: `${name}.${domain}` };
      const defaults = { host: "127.0.0.1", port: this.ports.http, agent: false as const, timeout: 60_000 };
      const request = httpGet({ ...defaults, headers, ...options }, (response) => {
        let body = "";
        response.on("data", (chunk) => {
          body += chunk;
        });
        const [cookie] = response.headers["set-cookie"]?.[0]?.split(";") ?? [];
        const status = response.statusCode ?? 0;
        response.on("end", () => resolve({ status, body, ...(cookie ? { cookie } : {}) }));
        response.on("error", reject);
      });
      request.on("timeout", () => request.destroy(new Error("no response within 60 s")));
      request.on("error", reject);
    });
  }

  getFromEdge(path: string): Promise<ProxyResponse> {
    return this.get("any", { port: this.ports.edge, path });
  }

  /** Runs a command of HAProxy's runtime API. */
  command(command: string): Promise<string> {
    return new MasterSocket(join(this.dir, "run/master.sock")).worker(command);
  }

  async metric(name: string): Promise<number> {
    const { body } = await this.getFromEdge("/metrics");
    return Number(new RegExp(`^drover_edge_${name} (.*)$`, "m").exec(body)?.[1]);
  }

  private async run(...args: string[]): Promise<string> {
    const container = await docker("run", "--detach", "--label", "drover.test=edge", ...args);
    this.containers.push(container);
    return container;
  }
}

function addressOf(container: string): Promise<string> {
  return docker("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", container);
}
