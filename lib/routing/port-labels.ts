import { parseInteger } from "../flags";
import { quotedFormat, quotedWord } from "../haproxy";
import type { HealthCheck } from "../marathon/types";
import { fillIn, readWords } from "./config-text";
import { parseHostName } from "./host-name";
import { serverLineOptions, serverOptions } from "./server-options";
import { headPlaceholders, readStatements, stickyCookie } from "./statements";
import {
  type Auth,
  type Mode,
  parseAuth,
  parseBalance,
  parseBoolean,
  parseMode,
  parseNetworks,
  parsePath,
  parsePaths,
  userLine,
} from "./values";

/** marathon-lb templates that do not contain backend lines. Each function throws an Error for an invalid template. */

const linesOf = (text: string) =>
  text
    .split(/\r?\n/)
    .map(readWords)
    .filter((words) => words.length > 0);

/** The settings of one app port, from its labels. */
export interface PortLabels {
  isEnabled: boolean;
  /** Overrides the app's groups. */
  groups?: string[];
  hosts: string[];
  /** Lower-case path prefixes to route for these hosts; empty means all paths. */
  paths: string[];
  /** If two apps claim the same host and path, the higher priority wins. */
  priority: number;
  /** Overrides the service port in the app definition. */
  servicePort?: number;
  /** The service port must not be served without TLS. */
  wantsTls?: boolean;
  mode?: Mode;
  /** The first label that works in http mode only. */
  httpLabel?: string;
  balance?: string;
  /** Lines of the backends, by their mode. */
  lines: Record<Mode, string[]>;
  /** The allowed users, as `user … password …` lines. */
  users: string[];
  /** The sticky session cookie line, used if `isSticky` is set. */
  cookie: string;
  isSticky: boolean;
  /** The service port's client idle timeout. */
  clientTimeout?: string;
  /** Options for every server. */
  serverOptions: string[];
  /** The index of the port to health-check instead of this one. */
  checkPortIndex?: number;
}

export function noPortLabels(): PortLabels {
  return {
    ...{ isEnabled: true, hosts: [], paths: [], priority: 0, lines: { http: [], tcp: [] } },
    ...{ cookie: stickyCookie(["mesosphere_server_id", "insert", "indirect", "nocache"]) },
    ...{ isSticky: false, users: [], serverOptions: [] },
  };
}

/** Applies a label's value. @param check the port's Marathon health check @param all all labels of the port */
type Reader = (
  port: PortLabels,
  value: string,
  check: HealthCheck | undefined,
  all: ReadonlyMap<string, string>,
) => void;

/** Reads a label that marathon-lb copies into the configuration verbatim. */
const statements =
  (modes: readonly Mode[], placeholders?: Readonly<Record<string, string>>) => (port: PortLabels, value: string) => {
    const read = readStatements(placeholders ? fillIn(value, placeholders) : value);
    for (const mode of modes) port.lines[mode].push(...read.lines);
    port.balance = read.balance ?? port.balance;
    port.mode = read.mode ?? port.mode;
    port.cookie = read.cookie ?? port.cookie;
    port.clientTimeout = read.clientTimeout ?? port.clientTimeout;
  };

/** Reads a health check template. Like marathon-lb, ignores it if the port has no health check. */
const healthCheckTemplate =
  (reader: Reader): Reader =>
  (port, value, check, all) => {
    if (check) reader(port, fillIn(value, checkPlaceholders(check)), check, all);
  };

/** Reads a template that replaces the lines of the label `key`, whose value fills `{placeholder}`. Needs that label. */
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
 * The supported marathon-lb labels, keyed by the part after `HAPROXY_n_`. Their lines are generated in this order, so
 * access control comes before all other rules.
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
    if (auth === undefined) throw new Error("it has no effect without the AUTH label");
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
  BACKEND_HTTP_HEALTHCHECK_OPTIONS: healthCheckTemplate(statements(["http"])),
  BACKEND_TCP_HEALTHCHECK_OPTIONS: healthCheckTemplate(statements(["tcp"])),
  BACKEND_SERVER_HTTP_HEALTHCHECK_OPTIONS: healthCheckTemplate(addServerOptions),
  BACKEND_SERVER_TCP_HEALTHCHECK_OPTIONS: healthCheckTemplate(addServerOptions),
  BACKEND_SERVER_OPTIONS: (port, value) => {
    const lines = value.split(/\r?\n/);
    const isServer = (line: string) => !/^\s*(timeout|option|no|retries|http-|acl)\b/.test(line);
    port.serverOptions.push(...lines.filter(isServer).map(serverLineOptions));
    statements(["http", "tcp"])(port, lines.filter((line) => !isServer(line)).join("\n"));
  },
  // The ingress proxies redirect for every app, and slaves do not serve HTTPS.
  REDIRECT_TO_HTTPS: (_, value) => {
    parseBoolean(value);
  },
  BACKEND_REDIRECT_HTTP_TO_HTTPS: (_, value) => checkRedirectToHttps(value),
  BACKEND_REDIRECT_HTTP_TO_HTTPS_WITH_PATH: (_, value) => checkRedirectToHttps(value),
  // These apply to marathon-lb's port 9091, which Drover does not have, so ignoring them grants no access.
  HTTP_FRONTEND_APPID_ACL: () => {},
  MAP_HTTP_FRONTEND_APPID_ACL: () => {},
  BIND_ADDR: (_, value) => {
    if (!["*", "0.0.0.0", "", "::"].includes(value.trim())) throw new Error("service ports are bound to all addresses");
  },
};

/** A placeholder for the backend's userlist name until that is known. Labels cannot contain a NUL. */
export const usersOf = "\0users";

/** Regular expression metacharacters. */
const special = /[.*+?^${}()|[\]\\]/g;

function checkPlaceholders(check: HealthCheck): Record<string, string> {
  const { protocol, path = "/", portIndex = 0, timeoutSeconds, intervalSeconds, gracePeriodSeconds } = check;
  const failures = check.maxConsecutiveFailures;
  const values = {
    ...{ healthCheckProtocol: protocol, healthCheckPath: path, healthCheckPortIndex: portIndex },
    ...{ healthCheckTimeoutSeconds: timeoutSeconds, healthCheckIntervalSeconds: intervalSeconds },
    ...{ healthCheckGracePeriodSeconds: gracePeriodSeconds, healthCheckMaxConsecutiveFailures: failures },
    // Drover writes each server's check port itself.
    ...{ healthCheckFalls: failures + 1, healthCheckPortOptions: "" },
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}

/** The users in USERLIST_HEAD. Drover chooses the list's name. */
function readUsers(template: string, auth: Auth): string[] {
  const lines = linesOf(fillIn(template, { backend: "", user: auth.user, passwd: auth.password }));
  const users = lines.filter(([statement]) => statement !== "userlist");
  if (users.length === 0) throw new Error("it lists no users");
  return users.map(([statement, user = "", kind, password = "", ...rest]) => {
    if (statement !== "user" || kind !== "password" || rest.length > 0) {
      throw new Error("each line must be 'user <name> password <hash>'");
    }
    return userLine(user, password);
  });
}

/** Accepts only an HTTPS redirect, which the ingress proxy does anyway. */
function checkRedirectToHttps(template: string): void {
  if (!linesOf(template).every((words) => /^(http-request )?redirect scheme https\b/.test(words.join(" ")))) {
    throw new Error("only 'redirect scheme https' is allowed: put other rules in BACKEND_HTTP_OPTIONS");
  }
}
