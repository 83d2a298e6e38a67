import type { AccessSecrets } from "@drover/lib/access";
import { CLIENTS_TABLE, COUNT_CLIENT, NO_ROUTES_YET } from "@drover/lib/haproxy";
import { accessRules } from "./access";
import { type Alias, aliasBackend, aliasBackendName, aliasHosts } from "./alias";
import { AUDIT_RULES, auditSections } from "./audit";
import {
  appRouting,
  baseSections,
  certificateList,
  type EdgePaths,
  hostsMap,
  ROUTE_VARIABLES,
  UNKNOWN_HOST,
} from "./base";
import { DRAIN_PATH, HEALTH_PATH, httpsClientTimeout, SERVING_PATH } from "./settings";
import { base64Url, host, network, port } from "./syntax";

interface ClientLimits {
  /** The cluster's network. It is exempt, because a load balancer there may hide all clients behind its address. */
  inside: string;
  connections: number;
  requestsPerSecond: number;
}

export interface IngressProxyOptions extends EdgePaths {
  /** The CPU limit of the container. Default: none. */
  cpus?: number;
  /** The cluster's domain; aliases and apps are names below it. */
  domain: string;
  httpPort: number;
  httpsPort: number;
  /** The public port that maps to httpsPort, used in the redirect from HTTP. */
  publicHttpsPort: number;
  /** The ACME account's thumbprint; undefined without ACME. */
  acmeThumbprint?: string;
  /** If undefined, only the connection limit that every proxy has applies. */
  clientLimits?: ClientLimits;
  /** Authenticates users of the aliases. */
  access: AccessSecrets;
  /** The path of `auditScript` in HAProxy's container. Undefined disables the audit log. */
  auditScriptFile?: string;
  /** The port of HAProxy's Prometheus exporter. Undefined disables it. */
  metricsPort?: number;
  /** One alias must be the default, which serves the bare domain and the login page. */
  aliases: readonly Alias[];
  /** The names of apps under the domain that require a login. */
  protectedApps?: readonly string[];
  /** Names of the aliases that need a live server for the proxy to be healthy. */
  requiredAliases: readonly string[];
}

/**
 * haproxy.cfg of the ingress proxy on each core machine. It serves aliases behind a login, and apps by host name. An
 * alias takes precedence over an app with the same host name.
 * @throws Error that names an invalid value
 */
export function renderIngressProxy(options: IngressProxyOptions): string {
  const { domain, aliases, requiredAliases, clientLimits, auditScriptFile } = options;
  const apps = (options.protectedApps ?? []).map((name) => host(`${name}.${domain}`, "protected app"));
  const hosts = [...aliases.flatMap((alias) => aliasHosts(alias, domain)), ...apps];
  const defaultAlias = aliases.find(({ isDefault }) => isDefault);
  if (defaultAlias === undefined) throw new Error("haproxy.cfg: no default alias serves the login page");
  const required = requiredAliases.map((wanted) => {
    const alias = aliases.find((candidate) => candidate.name === wanted);
    if (alias === undefined) {
      throw new Error(`haproxy.cfg: requiredAliases names '${wanted}', which is not among the aliases`);
    }
    return aliasBackendName(alias);
  });
  const unhealthy = required.map((backend) => `  monitor fail if { nbsrv(${backend}) lt 1 }\n`);
  const health = `  monitor-uri ${HEALTH_PATH}\n${unhealthy.join("")}`;
  const routes = aliases.map(
    (alias) =>
      `  use_backend ${aliasBackendName(alias)} if { var(txn.host) -m str ${aliasHosts(alias, domain).join(" ")} }\n`,
  );
  const firstRules = COUNT_CLIENT + (clientLimits ? clientRules(clientLimits, health) : health);
  const publicPort = port(options.publicHttpsPort, "publicHttpsPort");

  return `${baseSections(options, true, options.cpus)}${auditScriptFile ? auditSections(options, auditScriptFile) : ""}
frontend http
  bind :${port(options.httpPort, "httpPort")}
${firstRules}${servingRules(options)}${acmeRule(options.acmeThumbprint)}${ROUTE_VARIABLES}  http-request return status 400 content-type text/plain string "The Host header is missing.\\n" unless { var(txn.host) -m len gt 0 }
  http-request redirect code 308 location https://%[var(txn.host)]${publicPort === 443 ? "" : `:${publicPort}`}%[capture.req.uri]

frontend https
  bind :${port(options.httpsPort, "httpsPort")} ssl crt-list ${certificateList(options)} alpn h2,http/1.1
  timeout client ${httpsClientTimeout}
${firstRules}${ROUTE_VARIABLES}  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Forwarded-Proto https
  http-request set-header X-Forwarded-Port ${publicPort}
${accessRules(domain, hosts, options.access)}${auditScriptFile ? AUDIT_RULES : ""}  use_backend ${aliasBackendName(defaultAlias)} if needs_login auth_path
${routes.join("")}${appRouting(options)}${aliases.map((alias) => aliasBackend(alias, domain)).join("")}${metricsSection(options.metricsPort)}${UNKNOWN_HOST}${CLIENTS_TABLE}`;
}

function metricsSection(metricsPort: number | undefined): string {
  if (metricsPort === undefined) return "";
  return `
frontend metrics
  bind :${port(metricsPort, "metricsPort")}
  no log
  http-request use-service prometheus-exporter
`;
}

/** Rules of {@link SERVING_PATH} and {@link DRAIN_PATH}. */
function servingRules(paths: EdgePaths): string {
  const response = (status: number, text: string) =>
    `http-request return status ${status} content-type text/plain string "${text}\\n" if serving`;
  return `  acl serving path ${SERVING_PATH} ${DRAIN_PATH}
  http-request set-log-level silent if serving
  http-request set-var(proc.leaving) bool(true) if { path ${DRAIN_PATH} } { src 127.0.0.1 }
  ${response(503, "Draining.")} { var(proc.leaving) -m bool }
  ${response(503, "Not ready yet.")} { str(${NO_ROUTES_YET}),map_beg(${hostsMap(paths)}) -m found }
  ${response(200, "Serving.")}
`;
}

/**
 * Responds to ACME HTTP-01 challenges. The response depends only on the token and the account, so any proxy can give
 * it.
 */
function acmeRule(thumbprint: string | undefined): string {
  if (thumbprint === undefined) return "";
  const response = `"%[path,field(-1,/)].${base64Url(thumbprint, "acmeThumbprint")}"`;
  const isChallenge = "path_reg ^/\\.well-known/acme-challenge/[A-Za-z0-9_-]+$";
  return `  http-request return status 200 content-type text/plain lf-string ${response} if { ${isChallenge} }\n`;
}

/**
 * Frontend rules that enforce per-address limits. Excess connections are closed before the TLS handshake.
 * @param monitor the frontend's `monitor` lines, which HAProxy requires between the connection and request rules
 */
function clientRules({ inside, connections, requestsPerSecond }: ClientLimits, monitor: string): string {
  const isOutside = `!{ src ${network(inside, "inside")} }`;
  return `  tcp-request connection reject if { sc0_conn_cur gt ${connections} } ${isOutside}
${monitor}  http-request deny deny_status 429 if { sc0_http_req_rate gt ${requestsPerSecond} } ${isOutside}
`;
}
