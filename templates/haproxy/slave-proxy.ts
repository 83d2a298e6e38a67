import { CLIENTS_TABLE, COUNT_CLIENT } from "@drover/lib/haproxy";
import { appRouting, baseSections, type EdgePaths, ROUTE_VARIABLES, UNKNOWN_HOST } from "./base";
import { HEALTH_PATH } from "./settings";
import { port } from "./syntax";

export interface SlaveProxyOptions extends EdgePaths {
  /** The CPU limit of the container. Default: none. */
  cpus?: number;
  /** The plain HTTP port on which apps in the cluster reach each other by host name. */
  httpPort: number;
}

/**
 * haproxy.cfg of the proxy on each slave. services/edge adds the service ports.
 * @throws Error that names an invalid value
 */
export function renderSlaveProxy(options: SlaveProxyOptions): string {
  return `${baseSections(options, false, options.cpus)}
frontend http
  bind :${port(options.httpPort, "httpPort")}
${COUNT_CLIENT}  monitor-uri ${HEALTH_PATH}
${ROUTE_VARIABLES}${appRouting(options)}${UNKNOWN_HOST}${CLIENTS_TABLE}`;
}
