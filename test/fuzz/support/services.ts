import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AuthApiSettings, oidcPath } from "@drover/lib/auth-api";
import { listen } from "@drover/lib/http/server";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitForStatus } from "@drover/lib/test/wait";
import { startZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll } from "vitest";
import { TestMarathon } from "../../../services/edge/test/marathon";
import { client, startProvider } from "../../../services/edge/test/oidc-provider";
import { oidc } from "../../../stacks/settings/security";
import { directory, Service } from "./service";

// The fuzzed services, each started on first use. There is no Mesos, because generated commands must never run.

const cleanups: (() => Promise<unknown>)[] = [];
afterAll(() => Promise.all(cleanups.map((end) => end())), 60_000);

function onDemand<T>(start: () => Promise<T>): () => Promise<T> {
  let started: Promise<T> | undefined;
  return () => (started ??= start());
}

async function container(image: string, options: string[], command: string[] = []): Promise<string> {
  const id = await docker(
    "run",
    "--detach",
    "--label",
    "drover.test=fuzz",
    ...options,
    await buildTestImage(image),
    ...command,
  );
  cleanups.push(() => docker("rm", "--force", "--volumes", id));
  return id;
}

const zookeeper = onDemand(async () => {
  const { server, remove } = await startZookeeper("fuzz");
  cleanups.push(remove);
  return server;
});

/** A mock master. Every request gets a state with one slave and more tasks than fit in a datagram. */
const master = onDemand(async () => {
  const tasks = Array.from({ length: 12 }, (_, n) => ({
    ...{ id: `web.${n}`, name: "web", slave_id: "a-S0", state: "TASK_RUNNING", statuses: [] },
    resources: { ports: `[${31_000 + n}-${31_000 + n}]` },
  }));
  const slaves = [
    {
      id: "a-S0",
      hostname: "127.0.0.1",
      pid: "slave(1)@127.0.0.1:1",
      attributes: {},
      resources: {},
      used_resources: {},
    },
  ];
  const state = () =>
    JSON.stringify({ leader: `master@127.0.0.1:${port}`, slaves, frameworks: [{ name: "marathon", tasks }] });
  const port = await freePort();
  cleanups.push((await listen((_, response) => response.end(state()), port, "127.0.0.1")).close);
  return `127.0.0.1:${port}`;
});

export const marathon = onDemand(async () => {
  const zk = await zookeeper();
  return Service.start("marathon", "/v2/deployments", (port) => ({
    environment: {
      MARATHON_HOSTNAME: "127.0.0.1",
      MARATHON_HTTP_ADDRESS: "127.0.0.1",
      MARATHON_HTTP_PORT: String(port),
      MARATHON_MASTER: `zk://${zk}/none`,
      MARATHON_ZK: `zk://${zk}/marathon`,
      MARATHON_ZK_SESSION_TIMEOUT: "60000",
      MARATHON_ENABLE_FEATURES: "task_killing,external_volumes,secrets",
      MARATHON_SECRETS_KEY: "of the fuzz",
    },
  }));
});

export const chronos = onDemand(async () => {
  const zk = await zookeeper();
  return Service.start("chronos", "/v1/scheduler/jobs", (port) => ({
    args: `--hostname 127.0.0.1 --http_address 127.0.0.1 --master zk://${zk}/none --zk_hosts ${zk} --zk_timeout 60000`.split(
      " ",
    ),
    environment: { PORT0: String(port) },
  }));
});

export const mesosDns = onDemand(async () => {
  const [file, dnsPort, masters] = [join(directory, "config.json"), await freePort(), [await master()]];
  const service = await Service.start("mesos-dns", "/v1/enumerate", (httpport) => {
    const listeners = { listener: "127.0.0.1", HTTPListener: "127.0.0.1", port: dnsPort, httpport };
    writeFileSync(file, JSON.stringify({ ...listeners, masters, externalon: false }));
    return { args: ["--config", file] };
  });
  return { service, dnsPort };
});

/** An edge with a real HAProxy and a mock Marathon without apps. */
export const edge = onDemand(async () => {
  const [config, socket] = [join(directory, "haproxy.cfg"), join(directory, "master.sock")];
  writeFileSync(config, "global\n  maxconn 10\nlisten http_a_10000\n  bind :10000\n");
  const options = ["--network=none", "--user=root", `--volume=${directory}:${directory}`];
  await container("haproxy", options, ["haproxy", "-W", "-db", "-S", `${socket},mode,666`, "-f", config]);
  // A stub `haproxy`: the host has none to check routes with, and there are no routes.
  const programs = join(directory, "bin");
  mkdirSync(programs);
  writeFileSync(join(programs, "haproxy"), "#!/bin/sh\n", { mode: 0o755 });
  const apps = new TestMarathon();
  const marathonUrl = await apps.start("127.0.0.1");
  cleanups.push(() => apps.stop());
  return Service.start("edge", "/health", (port) => ({
    environment: {
      PATH: programs,
      EDGE_ROLE: "slave",
      EDGE_DOMAIN: "c.example",
      EDGE_MARATHON_URLS: marathonUrl,
      EDGE_ROUTES_DIR: join(directory, "routes"),
      EDGE_MASTER_SOCKET: socket,
      EDGE_LISTEN: `127.0.0.1:${port}`,
    },
  }));
});

/** The credentials that the core machines' edges use with each other. */
export const peerLogin = { user: "audit", password: "of the fuzz" };

/** A core machine's edge, with a real OIDC provider. */
export const frontEdge = onDemand(async () => {
  const [frontDoor, trusted] = ["https://a", join(directory, "provider.pem")];
  const { issuer, pem, stop } = await startProvider(`${frontDoor}${oidcPath}/callback`, {});
  cleanups.push(async () => stop());
  writeFileSync(trusted, pem);
  const logins = { ...oidc.parse({ issuer, ...client, admins: ["a"] }), frontDoor, sessionKey: "a2V5" };
  return Service.start("edge", "/metrics", (port) => ({
    environment: {
      EDGE_ROLE: "front",
      EDGE_DOMAIN: "c.example",
      EDGE_MARATHON_URLS: "http://127.0.0.1:1",
      EDGE_ROUTES_DIR: join(directory, "front"),
      EDGE_MASTER_SOCKET: join(directory, "none.sock"),
      EDGE_LISTEN: `127.0.0.1:${port}`,
      EDGE_DOOR: JSON.stringify({ peers: [], credentials: [peerLogin], oidc: logins } satisfies AuthApiSettings),
      NODE_EXTRA_CA_CERTS: trusted,
    },
  }));
});

export const webConsole = onDemand(async () => {
  const environment = {
    CONSOLE_MESOS_URLS: `http://${await master()}`,
    CONSOLE_MARATHON_URLS: (await marathon()).url,
    CONSOLE_CHRONOS_URLS: (await chronos()).url,
    CONSOLE_EDGE_URLS: (await edge()).url,
    CONSOLE_FRONT_DOOR: "https://c.example",
    CONSOLE_CLUSTER: "fuzz",
  };
  return Service.start("console", "/health", (port) => ({
    environment: { ...environment, CONSOLE_LISTEN: `127.0.0.1:${port}` },
  }));
});

/** Its PATH is empty, so it only creates sparse files and cannot touch the host's devices. */
export const volumes = onDemand(async () => {
  const zk = await zookeeper();
  return Service.start("volumes", "/volumes", (port) => ({
    environment: {
      PATH: join(directory, "nothing"),
      VOLUMES_ZK: `zk://${zk}/volumes`,
      VOLUMES_SLAVE: "slave",
      VOLUMES_CLUSTER: "fuzz",
      VOLUMES_GRACE_SECONDS: "60",
      VOLUMES_FOLDER: join(directory, "mounts"),
      VOLUMES_LOOP_FOLDER: join(directory, "store"),
      VOLUMES_PLUGIN_FOLDER: directory,
      VOLUMES_CONTROL_SOCKET: join(directory, "control.sock"),
      VOLUMES_LISTEN: `127.0.0.1:${port}`,
    },
  }));
});

export const configServer = onDemand(async () => {
  const [folder, port] = [join(directory, "named"), await freePort()];
  mkdirSync(folder);
  writeFileSync(join(folder, "named.conf"), "options {};\n");
  const options = ["--network=host", `--env=CONFIG_LISTEN=127.0.0.1:${port}`, `--volume=${folder}:/config/named:ro`];
  const id = await container("config-server", options);
  await waitForStatus(`http://127.0.0.1:${port}/_health`, 200);
  return { id, port };
});
