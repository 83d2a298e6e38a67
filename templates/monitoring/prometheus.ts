import { backupAddress } from "@drover/lib/backup/status";
import type { Credentials } from "@drover/lib/credentials";
import * as ports from "@drover/lib/ports";
import { stringify } from "yaml";

interface Machine {
  hostname: string;
  address: string;
}

export interface PrometheusOptions {
  /** Labels alerts and federated series. */
  cluster: string;
  /** The machine of this Prometheus. */
  machine: Machine;
  core: readonly Machine[];
  chronos: "core" | "marathon";
  hasBackup: boolean;
  rulesFile: string;
  /** Undefined without internal authentication. */
  logins?: Record<"core" | "visitor", Credentials>;
}

/** More samples fail a task's scrape, so that one app cannot exhaust Prometheus' memory. */
export const samplesPerTask = 10_000;

const chronosApp = "/chronos";

const servicePath = "/metrics/prometheus";

/** HAProxy has about 60 series for each backend, and every app has a backend. */
const backendMetrics =
  "status|active_servers|current_sessions|current_queue|http_responses_total|bytes_(in|out)_total|(connection|response)_errors_total|response_time_average_seconds";

const onlyUsefulBackendMetrics = [
  {
    source_labels: ["__name__"],
    regex: `haproxy_(process_.*|frontend_.*|backend_(${backendMetrics}))`,
    action: "keep",
  },
];

/** prometheus.yml of one core machine. Each Prometheus scrapes the whole cluster, so any of them can alert. */
export function renderPrometheusConfig(options: PrometheusOptions): string {
  const { machine, core, logins } = options;
  const login = (role: "core" | "visitor") =>
    logins && { basic_auth: { username: logins[role].user, password: logins[role].password } };
  const target = ({ hostname, address }: Machine, port: number) => ({
    targets: [`${address}:${port}`],
    labels: { machine: hostname, role: "core" },
  });
  const onCore = (port: number) => ({ static_configs: core.map((each) => target(each, port)) });
  const ownConsole = `${machine.address}:${ports.consolePort}`;
  const discovered = (kind: "slaves" | "apps") => ({
    http_sd_configs: [{ url: `http://${ownConsole}/discovery/${kind}`, refresh_interval: "15s", ...login("core") }],
    // A task could otherwise send Prometheus to ports that only core machines reach.
    follow_redirects: false,
    body_size_limit: "20MB",
  });
  const onSlaves = (port: number) => ({
    ...discovered("slaves"),
    relabel_configs: [
      { source_labels: ["__address__"], regex: "([^:]+)", target_label: "__address__", replacement: `$1:${port}` },
      { source_labels: ["role"], regex: "", target_label: "role", replacement: "slave" },
    ],
  });
  const isChronosApp = (action: "keep" | "drop") => ({
    relabel_configs: [{ source_labels: ["app"], regex: chronosApp, action }],
  });
  const jobs = {
    prometheus: { ...onCore(ports.prometheusPort), ...login("core") },
    alertmanager: { ...onCore(ports.alertmanagerPort), ...login("core") },
    mesos: {
      static_configs: [{ targets: [ownConsole] }],
      metrics_path: "/metrics/mesos",
      honor_labels: true,
      ...login("core"),
    },
    marathon: { ...onCore(ports.marathonPort), metrics_path: servicePath, ...login("core") },
    chronos:
      options.chronos === "core"
        ? { ...onCore(ports.chronosPort), metrics_path: servicePath, ...login("core") }
        : { ...discovered("apps"), ...isChronosApp("keep") },
    "mesos-dns": onCore(8123),
    console: { ...onCore(ports.consolePort), ...login("core") },
    haproxy: {
      ...onCore(ports.haproxyMetricsPort),
      // Servers are tasks, which come and go.
      params: { scope: ["global", "frontend", "backend"] },
      metric_relabel_configs: onlyUsefulBackendMetrics,
    },
    edge: { ...onCore(ports.edgePort), ...onSlaves(ports.edgePort), ...login("visitor") },
    "node-exporter": { ...onCore(ports.nodeExporterPort), ...onSlaves(ports.nodeExporterPort) },
    volumes: { ...onSlaves(ports.volumesPort), ...login("visitor") },
    ...(options.hasBackup && {
      backup: { static_configs: [target({ ...machine, address: backupAddress.host }, backupAddress.port)] },
    }),
    apps: {
      ...discovered("apps"),
      ...(options.chronos === "marathon" && isChronosApp("drop")),
      sample_limit: samplesPerTask,
    },
  };
  const alertmanagers = core.map(({ address }) => `${address}:${ports.alertmanagerPort}`);
  return stringify(
    {
      global: { scrape_interval: "15s", evaluation_interval: "15s", external_labels: { cluster: options.cluster } },
      rule_files: [options.rulesFile],
      alerting: { alertmanagers: [{ static_configs: [{ targets: alertmanagers }], ...login("core") }] },
      scrape_configs: Object.entries(jobs).map(([name, job]) => ({ job_name: name, ...job })),
    },
    { lineWidth: 0, version: "1.1", aliasDuplicateObjects: false },
  );
}
