import { basicHeader, type Credentials } from "@drover/lib/credentials";
import { host, name, port, urlPath } from "./syntax";

export interface Server {
  name: string;
  address: string;
  port: number;
}

/** What a server answers with 200 while it may be used. */
export type CheckPath = `/${string}`;

/** A cluster service with a host name of its own below the domain, behind a login. */
export interface Alias {
  /** First label of the host name: `mesos` for `mesos.<domain>`. */
  name: string;
  servers: readonly Server[];
  check: CheckPath;
  /** It also answers at the domain itself. */
  isStart?: boolean;
  /** What its servers ask of the proxy, whoever the user is. */
  credentials?: Credentials;
}

/**
 * Only the elected master answers /weights with 200, at the cost of a few bytes; others redirect or know no leader.
 * `/master/health` would not do: every master answers it alike.
 */
export const ELECTED_MASTER: CheckPath = "/weights";

/** Serves paths that earlier releases had, and that Mesos 1.11 has dropped. */
const FORMER_MASTER_PATHS = [
  String.raw`http-request replace-path '^((?:/master)?/(?:state|state-summary|slaves|frameworks|tasks|roles|flags|maintenance/status))\.json$' '\1'`,
  String.raw`http-request replace-path '^((?:/master)?/redirect)/$' '\1'`,
];

/** Marathon and Chronos: any instance will do, standbys pass requests on to the leader. */
export const PING: CheckPath = "/ping";

/** The console: any instance will do. */
export const HEALTH: CheckPath = "/health";

/** The host names that lead to it, its own first. */
export function aliasHosts({ name, isStart }: Alias, domain: string): [string, ...string[]] {
  return [host(`${name}.${domain}`, "alias"), ...(isStart ? [host(domain, "domain")] : [])];
}

export function aliasBackendName(alias: Alias): string {
  return `alias_${name(alias.name, "alias name")}`;
}

/** A new leader is found within 0.8 s of its election: until then it counted as down. One that has ended is out as soon. */
export function aliasBackend(alias: Alias, domain: string): string {
  const login = alias.credentials && `Authorization "${basicHeader(alias.credentials)}"`;
  const lines = [
    `backend ${aliasBackendName(alias)}`,
    ...(login ? [`http-request set-header ${login}`] : []),
    ...(alias.check === ELECTED_MASTER ? FORMER_MASTER_PATHS : []),
    "option httpchk",
    `http-check send meth GET uri ${urlPath(alias.check, "check path")} ver HTTP/1.1 hdr Host ${aliasHosts(alias, domain)[0]}${login ? ` hdr ${login}` : ""}`,
    "http-check expect status 200",
    `default-server check inter ${alias.check === ELECTED_MASTER ? "800ms" : "2s"} downinter 800ms fall 1 rise 1 observe layer4 error-limit 1 on-error mark-down`,
    ...alias.servers.map(
      (server) =>
        `server ${name(server.name, "server name")} ${host(server.address, "server address")}:${port(server.port, "server port")}`,
    ),
  ];
  return `\n${lines.join("\n  ")}\n`;
}
