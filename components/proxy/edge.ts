import { edgePort, marathonPort } from "@drover/lib/ports";
import { scaledTimeout } from "@drover/lib/ready-timeout";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { aliasHosts } from "../../templates/haproxy/alias";
import { auditScript } from "../../templates/haproxy/audit";
import type { CoreContext } from "../core/core-service";
import { httpHealth } from "../core/health";
import { dataFolder } from "../core/ports";
import type { ServiceFile, ServiceSpec } from "../core/service-spec";
import { aliases } from "./aliases";

/** The paths that HAProxy and the route controller share, the same in both containers. */
export const proxyPaths = { socketDir: "/run/haproxy", routesDir: "/var/lib/drover/routes" };

/** HAProxy's static configuration, in both containers. */
export const proxyConfigFile = "/usr/local/etc/haproxy/haproxy.cfg";

/** The script with which the ingress proxy writes the audit log, in both containers. */
export const auditScriptFile: ServiceFile = {
  path: "/usr/local/etc/haproxy/audit.lua",
  content: auditScript(proxyPaths),
};

const masterSocket = `${proxyPaths.socketDir}/master.sock`;

/** Starts HAProxy with its configuration and the routes. It is reloaded through the master socket. */
export function proxyCommandWith(socket: string): string[] {
  const routes = `${proxyPaths.routesDir}/current/routes.cfg`;
  return ["haproxy", "-W", "-db", "-S", `${socket},mode,660`, "-f", proxyConfigFile, "-f", routes];
}

export const proxyCommand = proxyCommandWith(masterSocket);

/** The master process runs as root, and needs KILL to stop old workers, which run as `haproxy`. */
export const proxyCapabilities = ["KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"];

/** {@link proxyPaths} on the machine. */
export const proxyMachinePaths = { socketDir: "/run/drover-haproxy", routesDir: `${dataFolder}/edge` };

/** A shell command that waits until the route controller has written the files that HAProxy needs. */
export const waitForRoutes = ({ readyTimeoutSeconds }: Environment): string =>
  `timeout ${scaledTimeout(120, readyTimeoutSeconds)} sh -c "until [ -e ${proxyMachinePaths.routesDir}/current ]; do sleep 0.2; done"`;

/** The shared folders on the machine. Routes survive a reboot, so apps are served before Marathon responds. */
export const proxyFolders = {
  [proxyMachinePaths.socketDir]: proxyPaths.socketDir,
  [proxyMachinePaths.routesDir]: proxyPaths.routesDir,
};

/** The route controller's variables, on core machines and slaves. */
export function edgeEnv(address: string, role: "front" | "slave", environment: Environment): Record<string, string> {
  return {
    EDGE_MARATHON_URLS: environment.core.map((core) => `http://${core.address}:${marathonPort}`).join(","),
    EDGE_ROLE: role,
    EDGE_DOMAIN: environment.domain,
    EDGE_ROUTES_DIR: proxyPaths.routesDir,
    EDGE_HAPROXY_CONFIG: proxyConfigFile,
    EDGE_MASTER_SOCKET: masterSocket,
    EDGE_LISTEN: `${address}:${edgePort}`,
    // The image of an earlier release would reject the variable.
    ...(!environment.images.edge && { EDGE_NETWORK: environment.subnet.cidr }),
  };
}

/** The route controller. It writes routes to healthy tasks, and validates them together with HAProxy's configuration. */
export function edge(
  machine: PlannedCore,
  { environment, proxyConfig, certificates, authApi }: CoreContext,
): ServiceSpec {
  const { env, files } = authApi(machine);
  const clusterHosts = aliases(environment).flatMap((alias) => aliasHosts(alias, environment.domain));
  return {
    name: "edge",
    image: "edge",
    memoryMb: 256,
    cpus: 0.5,
    env: {
      ...edgeEnv(machine.address, "front", environment),
      // The image of an earlier release would reject the variable.
      ...(!environment.images.edge && { EDGE_CLUSTER_HOSTS: clusterHosts.join(",") }),
      EDGE_CERTIFICATES: `file://${certificates.path}`,
      ...env,
    },
    user: "root",
    // To assign the audit log and its socket to the group of HAProxy's workers.
    capabilities: ["CHOWN"],
    files: [proxyConfig, certificates, auditScriptFile, ...files],
    folders: proxyFolders,
    health: httpHealth(machine.address, edgePort, "/ping"),
  };
}
