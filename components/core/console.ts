import { backupAddress } from "@drover/lib/backup/status";
import {
  alertmanagerPort,
  chronosPort,
  consolePort,
  edgePort,
  marathonPort,
  mesosMasterPort,
  prometheusPort,
} from "@drover/lib/ports";
import type { PlannedCore } from "../../stacks/environment";
import { loadBalancerPolicy } from "../../templates/haproxy/settings";
import type { CoreContext } from "./core-service";
import { httpHealth } from "./health";
import { publicUrl, zooKeeperServers } from "./ports";
import type { ServiceSpec } from "./service-spec";

/**
 * The web console, on each core machine.
 * It is not told the number of slaves, so scaling replaces nothing on the core machines.
 */
export function console(machine: PlannedCore, { environment }: CoreContext): ServiceSpec {
  const { core, chronos, backup, monitoring } = environment;
  const urls = (port: number, machines = core) => machines.map(({ address }) => `http://${address}:${port}`).join(",");
  const ownFirst = [machine, ...core.filter(({ id }) => id !== machine.id)];
  return {
    name: "console",
    image: "console",
    memoryMb: 64,
    cpus: 0.5,
    env: {
      CONSOLE_LISTEN: `${machine.address}:${consolePort}`,
      CONSOLE_MESOS_URLS: urls(mesosMasterPort),
      CONSOLE_MARATHON_URLS: urls(marathonPort),
      CONSOLE_EDGE_URLS: urls(edgePort),
      CONSOLE_PROXY_URLS: urls(loadBalancerPolicy.ports.http),
      CONSOLE_ZOOKEEPER_SERVERS: zooKeeperServers(core),
      ...(chronos.placement === "core" && { CONSOLE_CHRONOS_URLS: urls(chronosPort) }),
      ...(backup && { CONSOLE_BACKUP_URL: `http://${backupAddress.host}:${backupAddress.port}` }),
      ...(monitoring && {
        CONSOLE_PROMETHEUS_URLS: urls(prometheusPort, ownFirst),
        CONSOLE_ALERTMANAGER_URLS: urls(alertmanagerPort, ownFirst),
      }),
      CONSOLE_CLUSTER: environment.name,
      // The image of an earlier release would reject the variable.
      ...(!environment.images.console && { CONSOLE_DRAIN_TIMEOUT_SECONDS: String(environment.drainTimeoutSeconds) }),
      CONSOLE_FRONT_DOOR: publicUrl(environment),
      CONSOLE_MACHINES: core.map(({ hostname, address }) => `${hostname}=${address}`).join(","),
    },
    health: httpHealth(machine.address, consolePort, "/health"),
  };
}
