import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { MarathonClient } from "@drover/lib/marathon/client";
import { scrape } from "@drover/lib/test/promtool";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { SimulatedMarathon } from "../../marathon/test/simulated-marathon";
import { readSettings } from "../settings";
import { MockCluster } from "../test/mock-cluster";
import { addPrometheusRoutes } from "./routes";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../marathon/test/simulated-mesos"));

let marathon: SimulatedMarathon;
let cluster: MockCluster;
let url: string;

async function serve(router: Router, host = "127.0.0.1"): Promise<string> {
  const server = await listen(router.handle, 0, host);
  onTestFinished(() => server.close(0));
  return `http://${host}:${server.port}`;
}

beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
  cluster = await MockCluster.start();
  cluster.agents = [
    cluster.agent(0),
    { ...cluster.agent(0), id: "old", active: false },
    { ...cluster.agent(1), active: false },
  ];
  const standby = new Router().on("GET", "/metrics/snapshot", () => json({ "master/elected": 0 }));
  const broken = new Router().on("GET", "/metrics/snapshot", ({ response }) => void response.destroy());
  const settings = readSettings({
    ...cluster.settings,
    CONSOLE_LISTEN: "127.0.0.1:8092",
    CONSOLE_MESOS_URLS: [await serve(broken, "127.0.0.3"), await serve(standby, "127.0.0.2"), cluster.url].join(),
    CONSOLE_MACHINES: "ops100=127.0.0.1,ops110=127.0.0.2,ops120=127.0.0.3",
  });
  const router = new Router();
  addPrometheusRoutes(
    router,
    settings,
    new MarathonClient({ urls: [marathon.url] }),
    createLogger("console", "silent"),
  );
  url = await serve(router);
});
afterEach(async () => {
  await marathon.close();
  await cluster.stop();
});

const discover = async (kind: string) => (await fetch(`${url}/discovery/${kind}`)).json();

it("reports every master, and each slave once even if it was recreated", async () => {
  expect(await scrape(`${url}/metrics/mesos`)).toMatchObject({
    'drover_mesos_master_up{machine="ops110"}': 1,
    'drover_mesos_master_up{machine="ops120"}': 0,
    'drover_mesos_master_elected{machine="ops100"}': 1,
    'drover_mesos_master_elected{machine="ops110"}': 0,
    drover_mesos_quorum_size: 2,
    'drover_mesos_agent_active{machine="slave-000"}': 1,
    'drover_mesos_agent_active{machine="slave-001"}': 0,
    'drover_mesos_agent_cpus{machine="slave-000"}': 8,
  });
  const slaves = await discover("slaves");
  expect(slaves).toHaveLength(2);
  expect(slaves).toContainEqual({ targets: ["10.0.0.20"], labels: { machine: "slave-000" } });
});

it("without a leader, metrics are still served, and discovery fails instead of dropping the targets", async () => {
  cluster.isElected = false;
  const metrics = await scrape(`${url}/metrics/mesos`);
  expect(metrics['drover_mesos_master_elected{machine="ops100"}']).toBe(0);
  expect(Object.keys(metrics).join()).not.toContain("agent");
  for (const kind of ["slaves", "apps"]) expect((await fetch(`${url}/discovery/${kind}`)).status).toBe(503);
});

it("discovers the apps and pods that opt in, and names invalid labels", async () => {
  const deploy = (id: string, labels?: object) =>
    marathon.ok("PUT", `/v2/apps/${id}`, {
      cmd: "serve",
      cpus: 0.1,
      portDefinitions: [{ port: 0 }, { port: 0 }],
      labels,
    });
  await deploy("plain");
  await deploy("off", { PROMETHEUS_SCRAPE: "false" });
  await deploy("web", { PROMETHEUS_SCRAPE: "true", PROMETHEUS_PORT_INDEX: "1", PROMETHEUS_PATH: "/stats" });
  await deploy("typo", { PROMETHEUS_SCRAPE: "true", PROMETHEUS_PORT_INDEX: "2" });
  const container = { name: "main", exec: { command: { shell: "serve" } }, resources: { cpus: 0.1, mem: 32 } };
  await marathon.ok("POST", "/v2/pods", {
    id: "/pod",
    labels: { PROMETHEUS_SCRAPE: "true" },
    containers: [{ ...container, endpoints: [{ name: "http", hostPort: 0 }] }],
  });
  await marathon.advance(3);
  // The simulated master does not launch pods.
  for (const { taskId, agentId } of marathon.leader.instances.ofApp("/pod"))
    marathon.mesos.report(taskId, agentId, "TASK_RUNNING");
  await marathon.settle();
  const addressOf = (id: string, index: number) =>
    marathon.leader.instances.ofApp(id).map(({ host, hostPorts }) => `${host}:${hostPorts[index]}`);
  expect(await discover("apps")).toMatchObject([
    { targets: addressOf("/web", 1), labels: { app: "/web", __metrics_path__: "/stats" } },
    { targets: addressOf("/pod", 0), labels: { app: "/pod", __metrics_path__: "/metrics" } },
  ]);
  const invalid = Object.keys(await scrape(`${url}/metrics`)).filter((series) => series.includes("invalid_scrape"));
  expect(invalid).toEqual([expect.stringContaining('app="/typo",problem="PROMETHEUS_PORT_INDEX')]);
});
