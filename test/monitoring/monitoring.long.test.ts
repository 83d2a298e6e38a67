import { alertmanagerPort, prometheusPort } from "@drover/lib/ports";
import { testNetwork } from "@drover/lib/test/image";
import { checkMetrics } from "@drover/lib/test/promtool";
import { afterAll, beforeAll, expect, it } from "vitest";
import { openPorts } from "../../templates/firewall/open-ports";
import { needsMonitoring, rowOf } from "../../templates/firewall/test/port-rows";
import { listeningPorts } from "../cluster/support/listening";
import { ensure, until } from "../cluster/support/until";
import { MonitoredCluster, stack } from "./support/monitored-cluster";
import { Receivers } from "./support/receivers";

// The tests build on each other.

const timeout = 1_800_000;
const receivers = new Receivers();
let cluster: MonitoredCluster;

/** The short times keep the test short. The disks are the host's, which may be nearly full. */
const thresholds = { slaveMinutes: 1, deploymentMinutes: 1, diskPercent: 99 };

const onFirstSlave = [["machine", "CLUSTER", "slave-000"]];

const deploy = (app: object) =>
  cluster.text("marathon", "/v2/apps", {
    method: "POST",
    body: { cpus: 0.1, mem: 64, constraints: onFirstSlave, ...app },
  });

const remove = (id: string) => cluster.text("marathon", `/v2/apps${id}?force=true`, { method: "DELETE" });

/** Waits until `check` stops throwing. */
const eventually = (what: string, check: () => Promise<unknown>) => until(what, 600, () => check().then(() => true));

/** The rows of the table of open ports that belong to monitoring and have a listener. */
async function monitoringPorts() {
  const rows = (await listeningPorts(stack, cluster.outputs)).flatMap(
    ({ machine, port }) => rowOf(machine, port) ?? [],
  );
  return new Set(rows.filter(needsMonitoring));
}

beforeAll(async () => {
  const alerts = { ...(await receivers.listen((await testNetwork()).host)), ...thresholds };
  cluster = await MonitoredCluster.up({ monitoring: true, alerts });
}, timeout);

afterAll(async () => {
  receivers.close();
  if (!process.env.DROVER_TEST_KEEP) await MonitoredCluster.down();
}, timeout);

it("scrapes every service on every machine, and a healthy cluster fires no alert", { timeout }, async () => {
  await eventually("all targets to be up", async () => {
    const counts = await cluster.query('sum by (job) (up{job!="apps"})');
    expect(Object.fromEntries(counts.map(({ metric, value }) => [metric.job, Number(value[1])]))).toEqual({
      ...{ prometheus: 3, alertmanager: 3, marathon: 3, chronos: 3, "mesos-dns": 3, console: 3 },
      ...{ haproxy: 3, edge: 5, "node-exporter": 5, volumes: 2, mesos: 1, backup: 1 },
    });
  });
  // The rules that no fault below triggers would be silent without their series.
  for (const expression of [
    "sum(zookeeper_serving) == 3 and sum(zookeeper_leader) == 1 and min(zookeeper_znodes) > 0",
    "max(node_textfile_scrape_error) == 0",
    "sum(drover_mesos_master_up) == 3",
    "count(drover_slave_expected) == 3 * 2",
    "sum(drover_volume_brick_connected) == 3 * 3",
    'drover_edge_certificate_expiry_timestamp_seconds{role="core"} > time()',
    "drover_backup_overdue == 0",
    "min(alertmanager_cluster_members) == 3",
  ]) {
    await eventually(expression, async () => expect(await cluster.query(expression)).not.toEqual([]));
  }
  await eventually("no alert to be even pending", async () => expect(await cluster.query("ALERTS")).toEqual([]));
  expect(await cluster.query("prometheus_rule_evaluation_failures_total > 0")).toEqual([]);
  expect(receivers.alerts).toEqual([]);
});

it("promtool accepts every endpoint", { timeout }, async () => {
  type Targets = { data: { activeTargets: { scrapePool: string; scrapeUrl: string }[] } };
  const { data } = await cluster.json<Targets>("prometheus", "/api/v1/targets?state=active");
  // Some upstream names, such as node_memory_MemTotal_bytes, predate promtool's conventions.
  const upstreamFindings = /^(node|haproxy)_\w+ .*\n/gm;
  const results: Record<string, string> = {};
  for (const { scrapePool: job, scrapeUrl } of data.activeTargets.filter(({ scrapePool }) => scrapePool !== "apps")) {
    const metrics = await cluster.fetchInside(scrapeUrl, ["edge", "volumes"].includes(job) ? "visitor" : "core");
    await checkMetrics(metrics).catch((error: Error & { code: number; stderr: string }) => {
      // Exit code 3 means that the metrics parse, and that there are findings of style.
      const findings = error.code === 3 ? error.stderr.replace(upstreamFindings, "").trim() : error.message;
      if (findings) results[scrapeUrl] = findings;
    });
  }
  expect(data.activeTargets.length).toBeGreaterThan(32);
  expect(results).toEqual({});
});

it("needs a password outside and inside, and listens on the documented ports", async () => {
  const [core] = cluster.outputs.machines;
  for (const [service, port] of Object.entries({ prometheus: prometheusPort, alertmanager: alertmanagerPort })) {
    expect((await cluster.endpoint.request(service, "/-/ready")).status).toBe(401);
    await expect(cluster.fetchInside(`http://${core?.address}:${port}/-/ready`)).rejects.toThrow("401");
  }
  expect(await cluster.text("alertmanager", "/api/v2/status")).not.toContain("secret-token");
  expect(await monitoringPorts()).toEqual(new Set(openPorts.filter(needsMonitoring)));
});

it("scrapes an app that opts in, federates its metrics, and charts it in the console", { timeout }, async () => {
  const serve = 'server { listen 80; location = /stats { return 200 "orders_total 42\\n"; } }';
  await deploy({
    id: "/shop",
    cmd: `printf %s 'events {} http { ${serve} }' >/tmp/nginx.conf && exec nginx -c /tmp/nginx.conf -g 'daemon off;'`,
    container: {
      type: "DOCKER",
      docker: { image: "nginx:latest", network: "BRIDGE", portMappings: [{ containerPort: 80 }] },
    },
    labels: { PROMETHEUS_SCRAPE: "true", PROMETHEUS_PATH: "/stats" },
  });
  await eventually("the app's metric", async () => {
    const federated = await cluster.text("prometheus", `/federate?match[]=${encodeURIComponent('{job="apps"}')}`);
    expect(federated).toMatch(/^orders_total\{.*app="\/shop".*machine="slave-000".*\} 42 /m);
    expect(federated).toContain(`cluster="${stack}"`);
  });
  type Charts = { charts: { title: string; series: { values: (number | null)[] }[] }[] };
  for (const subject of ["cluster", "machine/ops100", "machine/slave-000", "app/shop"]) {
    await eventually(`values in the charts of ${subject}`, async () => {
      const { charts } = await cluster.json<Charts>("console", `/api/charts/${subject}?range=1h`);
      const withValues = charts.filter(({ series }) =>
        series.some(({ values }) => values.some((each) => each !== null)),
      );
      ensure(withValues.length >= 2, charts);
    });
  }
  await remove("/shop");
});

it("five faults reach the webhook, the mail server and the console, and then resolve", { timeout }, async () => {
  const fullVolume = "/var/lib/drover/volumes/filler";
  const faults: Record<string, string>[] = [
    { alertname: "SlaveMissing", machine: "slave-001" },
    { alertname: "AppCrashLooping", app: "/crasher" },
    { alertname: "DeploymentStuck", app: "/unplaceable" },
    { alertname: "JobFailed", job_name: "broken" },
    { alertname: "DiskFilling", machine: "slave-000", mountpoint: fullVolume },
  ];
  const allReceived = (status: "firing" | "resolved") =>
    eventually(`all alerts to be ${status}`, async () => {
      expect(faults.filter((labels) => receivers.matching(status, labels).length === 0)).toEqual([]);
    });

  await cluster.on("slave-001", "sudo systemctl stop mesos-agent");
  await deploy({ id: "/crasher", cmd: "sleep 3; exit 1" });
  await deploy({ id: "/unplaceable", cmd: "sleep 3600", constraints: [["machine", "CLUSTER", "nowhere"]] });
  const external = { name: "filler", provider: "dvdi", options: { "dvdi/driver": "rexray" } };
  await deploy({
    id: "/filler",
    cmd: "fallocate -l 2G /data/ballast; cat /dev/zero >/data/rest; exec sleep 3600",
    container: {
      type: "DOCKER",
      docker: { image: "nginx:latest" },
      volumes: [{ containerPath: "/data", mode: "RW", external }],
    },
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  });
  const job = { name: "broken", command: "exit 1", schedule: "R//P1D", retries: 0, cpus: 0.1, mem: 32 };
  const constraints = [["machine", "EQUALS", "slave-000"]];
  await cluster.text("chronos", "/v1/scheduler/iso8601", {
    method: "POST",
    body: { ...job, constraints, owner: "owner@example.org" },
  });
  await allReceived("firing");

  const shown = await cluster.json<{ alerts: { name: string }[] }>("console", "/api/alerts");
  expect(shown.alerts.map(({ name }) => name)).toEqual(
    expect.arrayContaining(faults.map(({ alertname }) => alertname)),
  );
  for (const labels of faults) {
    const { pathname, hash } = new URL(receivers.matching("firing", labels)[0]?.annotations.runbook_url ?? "");
    expect(await cluster.text("console", pathname)).toContain(`id="${hash.slice(1)}"`);
  }

  await cluster.on("slave-001", "sudo systemctl start mesos-agent");
  await cluster.on("slave-000", `sudo find ${fullVolume} -name ballast -delete`);
  await remove("/crasher");
  await remove("/unplaceable");
  await cluster.text("chronos", "/v1/scheduler/job/broken", { method: "DELETE" });
  await allReceived("resolved");
  await remove("/filler");

  // Without clustering, each would arrive three times. A member that stalls may still cause a duplicate.
  const copies = faults.map((labels) => receivers.matching("firing", labels).length);
  expect(Math.min(...copies)).toBe(1);
  console.log(`notifications per alert: ${copies}`);
  for (const part of ["FIRING: slave-001 is missing", "RESOLVED: slave-001 is missing", "To: owner@example.org"]) {
    await eventually(`a mail with "${part}"`, async () => expect(receivers.mails.join("")).toContain(part));
  }
});

it.skipIf(process.env.DROVER_TEST_KEEP)(
  "turning monitoring off removes it and replaces no machine",
  { timeout },
  async () => {
    const { outputs } = await MonitoredCluster.up({ monitoring: false });
    expect(outputs.machines).toEqual(cluster.outputs.machines);
    expect(await monitoringPorts()).toEqual(new Set());
    for (const { hostname } of outputs.machines) {
      const left = "/opt/drover/metrics /opt/drover/node-exporter /etc/systemd/system/drover-node-exporter.service";
      expect(await cluster.on(hostname, `sudo find ${left} -type f 2>/dev/null || true`)).toBe("");
    }
  },
);
