/** A small mock cluster with something to show on every page. */
import type { App, HealthCheck, Task, Volume } from "@drover/lib/marathon/types";
import { DateTime } from "luxon";
import { testApp, testTask } from "../../edge/test/marathon";
import type { JobRun } from "../tasks/task-row";
import type { MockTask } from "./mock-agent";
import { MockCluster, type MockJob } from "./mock-cluster";

const hour = 60;
const day = 24 * hour;

const now = Date.now();
const msAgo = (minutes: number) => now - minutes * 60_000;
const ago = (minutes: number) => new Date(msAgo(minutes)).toISOString();

const hostOf = (slave: number) => `10.0.0.${20 + slave}`;

const taskId = (app: string, serial: number) =>
  `${app.slice(1).replaceAll("/", "_")}.instance-${(0xa3f1c2d4 + serial * 0x1b3d0000).toString(16).slice(-8)}-0000._app.1`;

const check: HealthCheck = {
  ...{ protocol: "HTTP", path: "/health", gracePeriodSeconds: 30, intervalSeconds: 10 },
  ...{ timeoutSeconds: 5, maxConsecutiveFailures: 3 },
};

interface DemoApp extends Partial<App> {
  image: string;
  /** The slave of each running task. */
  slaves: number[];
  volumes?: Volume[];
}

function addApp(cluster: MockCluster, id: string, { image, slaves, volumes = [], ...changes }: DemoApp): App {
  const number = cluster.apps.size;
  const tasks = slaves.map(
    (slave, index): Task =>
      testTask(id, `${hostOf(slave)}:${31_000 + 137 * number + 19 * index}`, {
        ...{ id: taskId(id, index), slaveId: `S${slave}`, startedAt: ago(3 * hour) },
        healthCheckResults: [{ alive: true, consecutiveFailures: 0 }],
      }),
  );
  const app = testApp(id, 10_000 + number, [], {
    ...{ tasks, instances: tasks.length, tasksRunning: tasks.length, tasksHealthy: tasks.length },
    ...{ healthChecks: [check], version: ago(3 * hour), cpus: 0.5, mem: 256, ...changes },
  });
  const docker = { image, privileged: false, forcePullImage: false, parameters: [] };
  app.container = { ...app.container, type: "DOCKER", docker, volumes };
  cluster.apps.set(id, app);
  const common = { state: "TASK_RUNNING", at: msAgo(3 * hour), cpus: app.cpus, mem: app.mem };
  cluster.tasks.push(...tasks.map((task) => ({ ...common, id: task.id, agentId: task.slaveId })));
  return app;
}

function addWeb(cluster: MockCluster): void {
  const settings = {
    cmd: "node server.js",
    env: { CACHE_SECONDS: "300" },
    constraints: [["zone", "GROUP_BY"]],
  } satisfies Partial<App>;
  const web = addApp(cluster, "/shop/web", { image: "shop/web:2.4.1", slaves: [0, 1, 2], ...settings });
  const [info, error] = ["\x1b[32mINFO\x1b[0m ", "\x1b[1;31mERROR\x1b[0m"];
  const logs = [
    [`${info} listening on :80`, `${info} GET /products 200 14 ms`, `${info} GET /search?q=<b>boots</b> 200 31 ms`],
    [`${info} listening on :80`, `${error} POST /checkout 502 shop/api is unavailable`],
    [`${info} listening on :80`, `${info} GET /cart 200 9 ms`],
  ];
  for (const [index, task] of cluster.tasks.slice(-3).entries()) task.stdout = `${logs[index]?.join("\n")}\n`;
  const previous: App = JSON.parse(JSON.stringify({ ...web, mem: 128, env: {} }).replace("2.4.1", "2.4.0"));
  cluster.oldVersions = [
    { ...previous, version: ago(2 * day) },
    { ...previous, instances: 2, version: ago(9 * day) },
  ];
}

/** An app that runs out of memory, and has an instance that fails its health check. */
function addApi(cluster: MockCluster): void {
  const [id, version] = ["/shop/api", ago(25)];
  const crashes = [1, 2, 1].map(
    (slave, index): MockTask => ({
      ...{
        id: taskId(id, 5 + index),
        agentId: `S${slave}`,
        state: "TASK_FAILED",
        at: msAgo(2 + 5 * index),
        cpus: 1,
        mem: 512,
      },
      status: { message: "Container exited with status 137", reason: "REASON_CONTAINER_LIMITATION_MEMORY" },
      image: "shop/api:5.0.0",
      earlier: { TASK_STARTING: msAgo(4 + 5 * index), TASK_RUNNING: msAgo(3.98 + 5 * index) },
      files: { "conf/app.yaml": "index: <b>products</b>\n", ".docker/config.json": '{"auths":{}}' },
      stdout: "loading the product index\n",
      stderr: "\x1b[33mWARN\x1b[0m heap is 97% full\n",
    }),
  );
  const recent = crashes.map(({ id: taskId, state, at }) => ({
    ...{ appId: id, taskId, state, version, host: hostOf(1), timestamp: new Date(at).toISOString() },
    message: "out of memory (memory limit: 512 MB)",
  }));
  const api = addApp(cluster, id, {
    ...{
      image: "shop/api:5.0.0",
      slaves: [0, 2],
      instances: 3,
      tasksHealthy: 1,
      tasksUnhealthy: 1,
      cpus: 1,
      mem: 512,
      version,
    },
    failureHistory: { configVersion: version, count: 7, since: ago(24), expiresAt: ago(-day), recent },
  });
  for (const task of api.tasks ?? []) task.startedAt = version;
  api.tasks?.[1]?.healthCheckResults?.fill({
    alive: false,
    consecutiveFailures: 2,
    lastFailureCause: "HTTP status 503",
  });
  cluster.tasks.push(...crashes);
}

function addPod(cluster: MockCluster): void {
  const [id, version, instance] = ["/shop/search", ago(2 * hour), "shop_search.instance-5e0c77b1-0000"];
  const resources = { cpus: 0.5, mem: 256, disk: 0, gpus: 0 };
  const images = { engine: "shop/search:1.2", proxy: "nginx:1.27" };
  const containers = Object.entries(images).map(([name, id]) => ({ name, resources, image: { kind: "DOCKER", id } }));
  const spec = { id, containers, networks: [{ mode: "host" }] };
  const scheduling = { backoff: {}, upgrade: {} };
  const times = { statusSince: version, lastUpdated: version, lastChanged: version };
  const running = Object.keys(images).map((name) => ({
    ...{ name, status: "TASK_RUNNING", containerId: `${instance}.${name}.1`, resources, ...times },
    ...{ endpoints: [], conditions: [] },
  }));
  cluster.pods.push({
    ...{ id, status: "STABLE", terminationHistory: [], ...times },
    spec: { ...spec, version, scheduling, scaling: { instances: 1 }, executorResources: { cpus: 0.1, mem: 32 } },
    instances: [
      {
        ...{ id: instance, status: "STABLE", agentId: "S1", agentHostname: hostOf(1), role: "*", resources, ...times },
        ...{ conditions: [], networks: [], localVolumes: [], specReference: `/v2/pods${id}::versions/${version}` },
        containers: running,
      },
    ],
  });
  const common = { agentId: "S1", state: "TASK_RUNNING", at: msAgo(2 * hour), cpus: 0.5, mem: 256 };
  cluster.tasks.push(...running.map(({ containerId }) => ({ ...common, id: containerId })));
}

function addJobs(cluster: MockCluster): void {
  const job = (name: string, command: string, changes: Partial<MockJob>): MockJob => ({
    ...{
      name,
      command,
      cpus: 0.5,
      mem: 256,
      disabled: false,
      successCount: 41,
      errorCount: 0,
      lastSuccess: ago(6 * hour),
    },
    ...changes,
  });
  const run = (minutes: number, hasFailed: boolean): JobRun => {
    const task = {
      id: `ct:${msAgo(minutes)}:0:export-orders:`,
      agentId: "S1",
      at: msAgo(minutes),
      stdout: "exporting 18,204 orders\n",
    };
    const failure = {
      status: { message: "Command exited with status 1" },
      stderr: "cannot write orders.csv: disk is full\n",
    };
    cluster.tasks.push(hasFailed ? { ...task, ...failure, state: "TASK_FAILED" } : { ...task, state: "TASK_FINISHED" });
    const startTime = DateTime.fromMillis(task.at, { zone: "utc" }).toFormat("MM/dd/yy HH:mm:ss");
    return {
      taskId: task.id,
      slaveId: "S1",
      startTime,
      duration: "42s",
      ...(hasFailed ? { status: "Fail", ...failure.status } : { status: "Success" }),
    };
  };
  cluster.jobs = [
    job("dump-database", "pg_dump shop", { schedule: `R/${ago(-18 * hour)}/P1D` }),
    job("export-orders", "export-orders --to /mnt/gv0/orders.csv", {
      ...{ parents: ["dump-database"], errorCount: 1, lastError: ago(5 * hour), lastSuccess: ago(29 * hour) },
      runs: [run(5 * hour, true), run(29 * hour, false), run(53 * hour, false)],
    }),
    job("reindex", "reindex", {
      schedule: "*/15 * * * *",
      state: "1 running",
      lastSuccess: ago(14),
      status: { current: [{ id: String(msAgo(1)), taskId: "", attempt: 0, state: "running", since: ago(1) }] },
    }),
    job("send-newsletter", "send", { schedule: `R/${ago(-3 * day)}/P1W`, disabled: true, lastSuccess: undefined }),
  ];
}

function addStorage(cluster: MockCluster): void {
  const volume = { fs: "ext4", encrypted: false };
  cluster.volumes = {
    volumes: [
      { ...volume, name: "pgdata", sizeGb: 64, encrypted: true, holder: { slave: "slave-000", since: ago(3 * hour) } },
      { ...volume, name: "scratch", sizeGb: 16 },
    ],
    snapshots: [{ name: "before-upgrade", volume: "pgdata", sizeGb: 64, createdAt: ago(2 * day) }],
    shared: { sizeGb: 100, usedGb: 37.5, copies: 3, reached: 2 },
  };
  cluster.persistentVolumes = [
    {
      ...{ instanceId: "shop_cache.instance-1", appId: "/shop/cache", role: "*", agentId: "S2", host: hostOf(2) },
      ...{ attributes: [], persistenceIds: ["shop#cache#data#1"], status: "in-use" },
    },
  ];
  cluster.backups = {
    ...{ repository: "s3:s3.example/shop-backups", schedule: "0 2 * * *", dueAt: ago(-18 * hour), overdue: false },
    last: { id: "7c1e90ab", createdAt: ago(6 * hour), seconds: 84 },
  };
}

export async function startDemoCluster(): Promise<MockCluster> {
  const cluster = await MockCluster.start();
  const at = { containerPath: "/data", mode: "RW" } as const;
  const pgdata = { ...at, external: { name: "pgdata", provider: "dvdi", options: {} } };
  addWeb(cluster);
  addApi(cluster);
  addApp(cluster, "/shop/db", { image: "postgres:17", slaves: [0], cpus: 4, mem: 12_288, volumes: [pgdata] });
  addApp(cluster, "/shop/cache", { image: "redis:7", slaves: [2], mem: 4_096, healthChecks: [] });
  addApp(cluster, "/blog", { image: "nginx:1.27", slaves: [1, 2], volumes: [{ ...at, hostPath: "/mnt/gv0/blog" }] });
  addApp(cluster, "/load-test", { image: "grafana/k6:0.54", slaves: [] });
  addPod(cluster);
  addJobs(cluster);
  addStorage(cluster);
  for (const number of [0, 1, 2]) {
    const running = cluster.tasks.filter(({ agentId, state }) => agentId === `S${number}` && state === "TASK_RUNNING");
    const sum = (resource: "cpus" | "mem") => running.reduce((all, task) => all + (task[resource] ?? 0), 0);
    const used_resources = { cpus: sum("cpus"), mem: sum("mem"), disk: 1_024 };
    cluster.agents.push({ ...(await cluster.startAgent(number)), used_resources, TASK_RUNNING: running.length });
  }
  return cluster;
}
