import { HAS_CLIENTS_TABLE } from "@drover/lib/haproxy-clients";
import { mostConnections, type Timeouts } from "./settings";
import { filePath } from "./syntax";

/** Where HAProxy and services/edge, each in its container, meet. Both see the same directories at the same paths. */
export interface EdgePaths {
  /** Directory of the sockets: `master.sock` (bound by `haproxy -S`) and `stats.sock`. */
  socketDir: string;
  /** The edge's EDGE_ROUTES_DIR, in which `current` always points at one consistent set of files. */
  routesDir: string;
}

/** `<host><path>` to backend, written by services/edge: `shop.example/` for a whole host, `shop.example/api` for a part. */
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
 * The `global` and `defaults` sections of a proxy beside an edge.
 *
 * Workers run as haproxy; the sockets belong to root, as whom both the master process and the edge run.
 * Old workers run until their connections close. The edge bounds their memory (services/edge/haproxy/old-workers.ts).
 * An old worker closes a kept connection only after one more answer on it, never while a request may be on its way.
 * Servers keep their health over a reload by the state file the edge saves before it.
 * @param logNormal false: only failed requests are logged
 * @param cpus the CPU limit of the container; default: none
 */
export function baseSections(paths: EdgePaths, timeouts: Timeouts, logNormal: boolean, cpus?: number): string {
  return `global
  user haproxy
  group haproxy
  log stdout format raw local0 info
  stats socket ${filePath(paths.socketDir, "socketDir")}/stats.sock mode 660 level admin expose-fd listeners
  server-state-file ${filePath(paths.routesDir, "routesDir")}/server-state
  setenv ${HAS_CLIENTS_TABLE} 1
  maxconn ${mostConnections.proxy}${threadsLine(cpus)}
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
${timeoutLines(timeouts)}`;
}

/**
 * Frontend rules that send a request to the app whose host name it asks for; {@link ROUTE_VARIABLES} hold what it asks for. Where several
 * apps share it, the longest path decides.
 */
export function appRouting(paths: EdgePaths): string {
  const backend = `var(txn.host),concat(,txn.path),map_beg(${hostsMap(paths)})`;
  return `  use_backend %[${backend}] if { ${backend} -m found }
  default_backend unknown_host
`;
}

/**
 * Sets `txn.host`, the name asked for without its port, and `txn.path`, both in lower case. Apps are found by the two
 * joined: a name with a slash would lead to one whose own name needs a login.
 */
export const ROUTE_VARIABLES = `  http-request set-var(txn.host) req.hdr(host),field(1,:),lower
  http-request set-var(txn.path) path,lower
  http-request deny deny_status 400 if { var(txn.host) -m sub / }
`;

export const UNKNOWN_HOST = `
backend unknown_host
  http-request return status 404 content-type text/plain string "No service has this host name.\\n"
`;
