import { CLIENTS_TABLE, COUNT_CLIENT } from "@drover/lib/haproxy-clients";
import { appRouting, baseSections, type EdgePaths, ROUTE_VARIABLES, UNKNOWN_HOST } from "./base";
import { HEALTH_PATH, slaveProxyTimeouts } from "./settings";
import { port } from "./syntax";

export interface SlaveProxyOptions extends EdgePaths {
  /** The CPU limit of the container. Default: none. */
  cpus?: number;
  /** Port on which apps answer by host name, without TLS: this is for the apps of the cluster among themselves. */
  httpPort: number;
}

/**
 * haproxy.cfg of the proxy on each slave. The service ports come with services/edge's routes.
 * @throws Error that names the value which fails its grammar
 */
export function renderSlaveProxy(options: SlaveProxyOptions): string {
  return `${baseSections(options, slaveProxyTimeouts, false, options.cpus)}
frontend http
  bind :${port(options.httpPort, "httpPort")}
${COUNT_CLIENT}  monitor-uri ${HEALTH_PATH}
${ROUTE_VARIABLES}${appRouting(options)}${UNKNOWN_HOST}${CLIENTS_TABLE}`;
}
