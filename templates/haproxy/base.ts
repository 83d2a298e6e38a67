import { HAS_CLIENTS_TABLE } from "@drover/lib/haproxy";
import { maxConnections, proxyTimeouts, type Timeouts } from "./settings";
import { filePath } from "./syntax";

/** Directories that HAProxy and the route controller (services/edge) mount at the same paths. */
export interface EdgePaths {
  /** Directory of the sockets: `master.sock` (bound by `haproxy -S`) and `stats.sock`. */
  socketDir: string;
  /** The edge's EDGE_ROUTES_DIR, in which `current` always points at one consistent set of files. */
  routesDir: string;
}

/** Maps `<host><path>` to a backend, such as `shop.example/` or `shop.example/api`. Written by services/edge. */
export function hostsMap({ routesDir }: EdgePaths): string {
  return `${filePath(routesDir, "routesDir")}/current/hosts.map`;
}

/** The certificates with their host names, written by services/edge. */
export function certificateList({ routesDir }: EdgePaths): string {
  return `${filePath(routesDir, "routesDir")}/certificates/list`;
}

/** The timeouts of a `defaults` section. */
export function timeoutLines(timeouts: Timeouts): string {
  return Object.entries(timeouts)
    .map(([name, time]) => `  timeout ${name} ${time}\n`)
    .join("");
}

/**
 * HAProxy starts a thread for each core of the machine, whatever the container may use. With 16 threads, every worker
 * needs twice the memory that it needs with 2.
 */
function threadsLine(cpus: number | undefined): string {
  return cpus === undefined ? "" : `\n  nbthread ${Math.min(Math.max(Math.ceil(cpus), 2), 64)}`;
}

/**
 * The `global` and `defaults` sections of a proxy that an edge manages.
 * Workers run as haproxy. The sockets belong to root, the user of the master process and the edge.
 * Old workers run until their connections close. The edge bounds their memory (services/edge/haproxy/old-workers.ts).
 * An old worker closes a keep-alive connection only after one more response, so it never races a request.
 * Server health survives a reload through the state file that the edge saves beforehand.
 * A client's TCP keepalives end at the proxy, so the proxy must notice a lost task for it. That takes two minutes.
 * @param logNormal if false, only failed requests are logged
 * @param cpus the container's CPU limit. Default: none.
 */
export function baseSections(paths: EdgePaths, logNormal: boolean, cpus?: number): string {
  return `global
  user haproxy
  group haproxy
  log stdout format raw local0 info
  stats socket ${filePath(paths.socketDir, "socketDir")}/stats.sock mode 660 level admin expose-fd listeners
  server-state-file ${filePath(paths.routesDir, "routesDir")}/server-state
  setenv ${HAS_CLIENTS_TABLE} 1
  maxconn ${maxConnections.proxy}${threadsLine(cpus)}
  ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets

defaults
  mode http
  log global
  option httplog
  option dontlognull
  option idle-close-on-response${logNormal ? "" : "\n  option dontlog-normal"}
  load-server-state-from-file global
  retries 3
  option redispatch 1
  option srvtcpka
  srvtcpka-idle 30s
  srvtcpka-intvl 10s
  srvtcpka-cnt 9
${timeoutLines(proxyTimeouts)}`;
}

/** Frontend rules that route a request to an app by host, then by longest path. Needs {@link ROUTE_VARIABLES}. */
export function appRouting(paths: EdgePaths): string {
  const backend = `var(txn.host),concat(,txn.path),map_beg(${hostsMap(paths)})`;
  return `  use_backend %[${backend}] if { ${backend} -m found }
  default_backend unknown_host
`;
}

/**
 * Sets `txn.host` (without the port) and `txn.path`, both in lower case. Routing concatenates the two, so a host with a
 * slash is rejected: it could reach a protected app without a login.
 */
export const ROUTE_VARIABLES = `  http-request set-var(txn.host) req.hdr(host),field(1,:),lower
  http-request set-var(txn.path) path,lower
  http-request deny deny_status 400 if { var(txn.host) -m sub / }
`;

/** The body of the proxy's own 404. */
export const NO_SUCH_HOST = "No service has this host name.";

export const UNKNOWN_HOST = `
backend unknown_host
  http-request return status 404 content-type text/plain string "${NO_SUCH_HOST}\\n"
`;
