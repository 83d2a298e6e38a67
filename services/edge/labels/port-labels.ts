import { parseInteger } from "@drover/lib/flags";
import { quotedFormat, quotedWord } from "@drover/lib/haproxy";
import type { HealthCheck } from "@drover/lib/marathon/types";
import { parseHostName } from "../routes/host-name";
import type { Mode } from "../routes/types";
import { fillIn } from "./config-text";
import { serverLineOptions, serverOptions } from "./server-options";
import { headPlaceholders, readStatements, stickyCookie } from "./statements";
import { checkRedirectToHttps, readUsers } from "./templates";
import {
  parseAuth,
  parseBalance,
  parseBoolean,
  parseMode,
  parseNetworks,
  parsePath,
  parsePaths,
  userLine,
} from "./values";

/** What an app's labels say of one of its ports. */
export interface PortLabels {
  isEnabled: boolean;
  /** In the place of the app's own groups. */
  groups?: string[];
  hosts: string[];
  /** The hosts' requests below these paths only, in lower case; none: all of them. */
  paths: string[];
  /** Of two apps with the same host and path the one with more has them. */
  priority: number;
  /** In the place of the one in the definition. */
  servicePort?: number;
  /** The service port is not to be had without TLS. */
  wantsTls?: boolean;
  mode?: Mode;
  /** The first label that works in http mode only. */
  httpLabel?: string;
  balance?: string;
  /** Lines of the backends, by their mode. */
  lines: Record<Mode, string[]>;
  /** Who may use the app: `user … password …` */
  users: string[];
  /** The line that keeps a client with its server, and whether it is wanted. */
  cookie: string;
  isSticky: boolean;
  /** How long a client of the service port may be silent. */
  clientTimeout?: string;
  /** Keywords of every server. */
  serverOptions: string[];
  /** Index of the port that is checked in the place of this one. */
  checkPortIndex?: number;
}

export function noPortLabels(): PortLabels {
  return {
    ...{ isEnabled: true, hosts: [], paths: [], priority: 0, lines: { http: [], tcp: [] } },
    ...{ cookie: stickyCookie(["mesosphere_server_id", "insert", "indirect", "nocache"]) },
    ...{ isSticky: false, users: [], serverOptions: [] },
  };
}

/** Takes a label's value in. @param check of the port, where Marathon has one @param all labels of the port */
type Reader = (
  port: PortLabels,
  value: string,
  check: HealthCheck | undefined,
  all: ReadonlyMap<string, string>,
) => void;

/** Text that marathon-lb writes into the configuration as it stands. */
const statements =
  (modes: readonly Mode[], placeholders?: Readonly<Record<string, string>>) => (port: PortLabels, value: string) => {
    const read = readStatements(placeholders ? fillIn(value, placeholders) : value);
    for (const mode of modes) port.lines[mode].push(...read.lines);
    port.balance = read.balance ?? port.balance;
    port.mode = read.mode ?? port.mode;
    port.cookie = read.cookie ?? port.cookie;
    port.clientTimeout = read.clientTimeout ?? port.clientTimeout;
  };

/** The same for what speaks of the app's health check: without one marathon-lb leaves it out. */
const ofCheck =
  (reader: Reader): Reader =>
  (port, value, check, all) => {
    if (check) reader(port, fillIn(value, checkPlaceholders(check)), check, all);
  };

/** Lines in the place of those that the label `key` would make, whose value is `{placeholder}`; without that label, none. */
const templateOf =
  (key: string, placeholder: string, mode: Mode = "http"): Reader =>
  (port, template, _, all) => {
    const value = all.get(key)?.trim();
    if (value) statements([mode], { [placeholder]: value, hostname: port.hosts[0] ?? "" })(port, template);
  };

const addServerOptions: Reader = (port, value) => {
  port.serverOptions.push(serverOptions(value));
};

/**
 * The labels of marathon-lb that are read, by what follows `HAPROXY_n_`. They are read in this order, which is that of
 * their lines in the configuration: who may not come in is sent away before anything else is looked at.
 */
export const portLabels: Readonly<Record<string, Reader>> = {
  ENABLED: (port, value) => {
    port.isEnabled = parseBoolean(value);
  },
  GROUP: (port, value) => {
    port.groups = value.split(",").map((group) => group.trim());
  },
  VHOST: (port, value) => {
    port.hosts = value.split(",").map(parseHostName);
  },
  PATH: (port, value) => {
    port.paths = parsePaths(value);
  },
  BACKEND_WEIGHT: (port, value) => {
    port.priority = parseInteger(value, -1_000_000, 1_000_000);
  },
  PORT: (port, value) => {
    port.servicePort = parseInteger(value, 1, 65_535);
  },
  MODE: (port, value) => {
    port.mode = parseMode(value);
  },
  BACKEND_HEAD: statements(["http", "tcp"], headPlaceholders),
  FRONTEND_HEAD: statements(["http", "tcp"], headPlaceholders),
  FRONTEND_BACKEND_GLUE: statements(["http", "tcp"], headPlaceholders),
  SSL_CERT: (port, value) => {
    port.wantsTls = value.trim() !== "";
  },
  BALANCE: (port, value) => {
    port.balance = parseBalance(value);
  },
  HTTP_BACKEND_NETWORK_ALLOWED_ACL: templateOf("BACKEND_NETWORK_ALLOWED_ACL", "network_allowed"),
  TCP_BACKEND_NETWORK_ALLOWED_ACL: templateOf("BACKEND_NETWORK_ALLOWED_ACL", "network_allowed", "tcp"),
  BACKEND_NETWORK_ALLOWED_ACL: (port, value, _, all) => {
    const allowed = parseNetworks(value).map((network) => `acl network_allowed src ${network}`);
    if (!all.has("HTTP_BACKEND_NETWORK_ALLOWED_ACL")) port.lines.http.push(...allowed);
    if (!all.has("TCP_BACKEND_NETWORK_ALLOWED_ACL")) port.lines.tcp.push(...allowed);
    port.lines.http.push("http-request deny unless network_allowed");
    port.lines.tcp.push("tcp-request content reject unless network_allowed");
  },
  AUTH: (port, value) => {
    const { realm, user, password } = parseAuth(value);
    port.users = [userLine(user, password)];
    port.lines.http.push(`http-request auth realm ${quotedWord(realm)} unless { http_auth(${usersOf}) }`);
  },
  USERLIST_HEAD: (port, value, _, all) => {
    const auth = all.get("AUTH");
    if (auth === undefined) throw new Error("without AUTH nobody is asked for a password");
    port.users = readUsers(value, parseAuth(auth));
  },
  HTTP_BACKEND_REDIR: (port, value) => {
    port.lines.http.push(`http-request redirect location ${quotedFormat(parsePath(value))} code 301 if { path / }`);
  },
  BACKEND_HTTP_OPTIONS: statements(["http"]),
  HTTP_BACKEND_PROXYPASS_GLUE: templateOf("HTTP_BACKEND_PROXYPASS_PATH", "proxypath"),
  HTTP_BACKEND_PROXYPASS_PATH: (port, value, _, all) => {
    if (all.has("HTTP_BACKEND_PROXYPASS_GLUE")) return;
    const prefix = parsePath(value).replace(/\/$/, "").replace(special, "\\$&");
    port.lines.http.push(`http-request replace-path ${quotedWord(`^${prefix}(/(.*))?$`)} ${quotedWord("/\\2")}`);
  },
  HTTP_BACKEND_REVPROXY_GLUE: templateOf("HTTP_BACKEND_REVPROXY_PATH", "rootpath"),
  HTTP_BACKEND_REVPROXY_PATH: (port, value, _, all) => {
    if (all.has("HTTP_BACKEND_REVPROXY_GLUE")) return;
    const own = port.hosts.map((host) => host.replace(special, "\\$&")).join("|");
    const pattern = quotedWord(`^(https?://(${own})(:[0-9]+)?)?(/.*)$`);
    const target = quotedWord(`${parsePath(value).replace(/\/$/, "").replaceAll("%", "%%")}\\4`);
    port.lines.http.push(`http-response replace-header Location ${pattern} ${target}`);
  },
  USE_HSTS: (port, value, _, all) => {
    if (!parseBoolean(value) || all.has("BACKEND_HSTS_OPTIONS")) return;
    port.lines.http.push("http-response set-header Strict-Transport-Security max-age=15768000 if { ssl_fc }");
  },
  BACKEND_HSTS_OPTIONS: (port, value, _, all) => {
    if (parseBoolean(all.get("USE_HSTS") ?? "")) statements(["http"])(port, value);
  },
  BACKEND_STICKY_OPTIONS: statements([]),
  STICKY: (port, value) => {
    port.isSticky = parseBoolean(value);
  },
  BACKEND_HEALTHCHECK_PORT_INDEX: (port, value) => {
    port.checkPortIndex = parseInteger(value, 0, 1000);
  },
  BACKEND_HTTP_HEALTHCHECK_OPTIONS: ofCheck(statements(["http"])),
  BACKEND_TCP_HEALTHCHECK_OPTIONS: ofCheck(statements(["tcp"])),
  BACKEND_SERVER_HTTP_HEALTHCHECK_OPTIONS: ofCheck(addServerOptions),
  BACKEND_SERVER_TCP_HEALTHCHECK_OPTIONS: ofCheck(addServerOptions),
  BACKEND_SERVER_OPTIONS: (port, value) => {
    const lines = value.split(/\r?\n/);
    const isServer = (line: string) => !/^\s*(timeout|option|no|retries|http-|acl)\b/.test(line);
    port.serverOptions.push(...lines.filter(isServer).map(serverLineOptions));
    statements(["http", "tcp"])(port, lines.filter((line) => !isServer(line)).join("\n"));
  },
  // The front proxies do so for every app, and slaves have no HTTPS that they could lead to.
  REDIRECT_TO_HTTPS: (_, value) => {
    parseBoolean(value);
  },
  BACKEND_REDIRECT_HTTP_TO_HTTPS: (_, value) => checkRedirectToHttps(value),
  BACKEND_REDIRECT_HTTP_TO_HTTPS_WITH_PATH: (_, value) => checkRedirectToHttps(value),
  // Of marathon-lb's port 9091, which is not there: they keep nobody out of anything.
  HTTP_FRONTEND_APPID_ACL: () => {},
  MAP_HTTP_FRONTEND_APPID_ACL: () => {},
  BIND_ADDR: (_, value) => {
    if (!["*", "0.0.0.0", "", "::"].includes(value.trim())) throw new Error("service ports are bound to all addresses");
  },
};

/** Stands for the name of the backend's list of users until the backend has its name; no label can hold it. */
export const usersOf = "\0users";

/** Characters that mean something in a regular expression. */
const special = /[.*+?^${}()|[\]\\]/g;

function checkPlaceholders(check: HealthCheck): Record<string, string> {
  const { protocol, path = "/", portIndex = 0, timeoutSeconds, intervalSeconds, gracePeriodSeconds } = check;
  const failures = check.maxConsecutiveFailures;
  const values = {
    ...{ healthCheckProtocol: protocol, healthCheckPath: path, healthCheckPortIndex: portIndex },
    ...{ healthCheckTimeoutSeconds: timeoutSeconds, healthCheckIntervalSeconds: intervalSeconds },
    ...{ healthCheckGracePeriodSeconds: gracePeriodSeconds, healthCheckMaxConsecutiveFailures: failures },
    // The port is each server's own, and written by Drover.
    ...{ healthCheckFalls: failures + 1, healthCheckPortOptions: "" },
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}
