import { prometheusPort } from "@drover/lib/ports";
import type { PlannedCore } from "../../stacks/environment";
import { renderPrometheusConfig } from "../../templates/monitoring/prometheus";
import { renderRules } from "../../templates/monitoring/rules";
import type { Logins } from "../auth/logins";
import type { CoreContext } from "../core/core-service";
import { dataFolder, publicUrl } from "../core/ports";
import type { ServiceSpec } from "../core/service-spec";
import { webServer } from "./web-server";

const configFile = "/etc/prometheus/prometheus.yml";
const rulesFile = "/etc/prometheus/rules.yml";
const storage = "/prometheus";

/** The share of the container's memory at which Go collects garbage aggressively. */
const heapShare = 0.8;

/** Prometheus. The instances on the core machines are independent replicas. */
export function prometheus(machine: PlannedCore, { environment, logins }: CoreContext): ServiceSpec {
  const { name, core, chronos, backup, metrics, alerts, limits } = environment;
  const memoryMb = limits.prometheus?.memoryMb ?? 2048;
  const web = webServer(machine.address, prometheusPort, publicUrl(environment, "prometheus"), logins);
  const config = (known?: Logins) =>
    renderPrometheusConfig({
      cluster: name,
      machine,
      core,
      chronos: chronos.placement,
      hasBackup: backup !== undefined,
      rulesFile,
      logins: known && { core: known.of("core"), visitor: known.of("visitor") },
    });
  return {
    name: "prometheus",
    image: "prometheus",
    memoryMb,
    cpus: 1,
    env: { GOMEMLIMIT: `${Math.floor(memoryMb * heapShare)}MiB` },
    command: [
      `--config.file=${configFile}`,
      `--storage.tsdb.path=${storage}`,
      `--storage.tsdb.retention.time=${metrics.retentionDays}d`,
      `--storage.tsdb.retention.size=${metrics.maxSizeMb}MB`,
      // Readers can query, and the default lets one query take 800 MB.
      "--query.max-samples=10000000",
      ...web.flags,
    ],
    files: [
      { path: configFile, content: logins?.apply(config) ?? config(), permissions: "0600" },
      {
        path: rulesFile,
        content: renderRules({
          ...alerts,
          chronos: chronos.placement,
          runbookUrl: `${publicUrl(environment)}/runbook`,
        }),
      },
      ...web.files,
    ],
    folders: { [`${dataFolder}/prometheus`]: storage },
    health: web.health,
  };
}
