import { basicHeader, type Credentials } from "@drover/lib/credentials";
import { type Server, serversWithFallback } from "./servers";
import { host, name, urlPath } from "./syntax";

/** A health check path that returns 200 while the server is usable. */
export type CheckPath = `/${string}`;

/** A cluster service with its own host name under the domain, behind a login. */
export interface Alias {
  /** First label of the host name: `mesos` for `mesos.<domain>`. */
  name: string;
  servers: readonly Server[];
  check: CheckPath;
  /** Also serves the bare domain. */
  isDefault?: boolean;
  /** Sends all requests to the first healthy server, because the servers' data differs slightly. */
  prefersFirst?: boolean;
  /** The credentials that the proxy sends to the servers, for every user. */
  credentials?: Credentials;
}

/**
 * Only the elected master returns 200 for /weights, and the response is tiny. `/master/health` would not work because
 * every master returns 200.
 */
export const ELECTED_MASTER: CheckPath = "/weights";

/** Rewrites paths that earlier Mesos versions served and 1.11 dropped. */
const FORMER_MASTER_PATHS = [
  String.raw`http-request replace-path '^((?:/master)?/(?:state|state-summary|slaves|frameworks|tasks|roles|flags|maintenance/status))\.json$' '\1'`,
  String.raw`http-request replace-path '^((?:/master)?/redirect)/$' '\1'`,
];

/** Marathon and Chronos: any instance works, because standbys proxy to the leader. */
export const PING: CheckPath = "/ping";

/** The console: any instance works. */
export const HEALTH: CheckPath = "/health";

/** Prometheus and Alertmanager. */
export const READY: CheckPath = "/-/ready";

/** The alias's host names, its own first. */
export function aliasHosts({ name, isDefault }: Alias, domain: string): [string, ...string[]] {
  return [host(`${name}.${domain}`, "alias"), ...(isDefault ? [host(domain, "domain")] : [])];
}

export function aliasBackendName(alias: Alias): string {
  return `alias_${name(alias.name, "alias name")}`;
}

/** The 800 ms check interval bounds how long it takes to notice a new leader or an exited one. */
export function aliasBackend(alias: Alias, domain: string): string {
  const login = alias.credentials && `Authorization "${basicHeader(alias.credentials)}"`;
  const isMaster = alias.check === ELECTED_MASTER;
  const lines = [
    `backend ${aliasBackendName(alias)}`,
    ...(login ? [`http-request set-header ${login}`] : []),
    ...(isMaster ? FORMER_MASTER_PATHS : []),
    ...(alias.prefersFirst ? ["balance first"] : ["option allbackups"]),
    "option httpchk",
    `http-check send meth GET uri ${urlPath(alias.check, "check path")} ver HTTP/1.1 hdr Host ${aliasHosts(alias, domain)[0]}${login ? ` hdr ${login}` : ""}`,
    "http-check expect status 200",
    `default-server check inter ${isMaster ? "800ms" : "2s"} downinter 800ms fall 1 rise 1 observe layer4 error-limit 1 on-error mark-down`,
    ...serversWithFallback(alias.servers, isMaster ? "leaderOnly" : "anyServer"),
  ];
  return `\n${lines.join("\n  ")}\n`;
}
