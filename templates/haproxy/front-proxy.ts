import type { AccessSecrets } from "@drover/lib/access";
import { CLIENTS_TABLE, COUNT_CLIENT } from "@drover/lib/haproxy-clients";
import { NO_ROUTES_YET } from "@drover/lib/haproxy-routes";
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
import { type ClientLimits, clientRules } from "./client-limits";
import { frontProxyTimeouts, HEALTH_PATH, httpsClientTimeout, LEAVING_PATH, SERVING_PATH } from "./settings";
import { base64Url, host, port } from "./syntax";

export interface FrontProxyOptions extends EdgePaths {
  /** The CPU limit of the container. Default: none. */
  cpus?: number;
  /** The cluster's domain; aliases and apps are names below it. */
  domain: string;
  httpPort: number;
  httpsPort: number;
  /** Port under which browsers reach httpsPort; the redirect from http names it. */
  publicHttpsPort: number;
  /** Thumbprint of the account by which certificates are ordered; undefined where none are. */
  acmeThumbprint?: string;
  /** Undefined: none but that which every proxy has. */
  clientLimits?: ClientLimits;
  /** By which the users of the aliases are known. */
  access: AccessSecrets;
  /** Where HAProxy finds `auditScript`. Undefined without an edge that keeps the audit log. */
  auditScriptFile?: string;
  /** One of them is the start, which also serves the login page. */
  aliases: readonly Alias[];
  /** Names of apps below the domain that are open with the password only. */
  protectedApps?: readonly string[];
  /** Names of the aliases that need a live server for the proxy to be healthy. */
  requiredAliases: readonly string[];
}

/**
 * haproxy.cfg of the proxy on each core machine: aliases behind a login, apps by their own host names.
 * An alias wins over an app of the same host name.
 * @throws Error that names the value which fails its grammar
 */
export function renderFrontProxy(options: FrontProxyOptions): string {
  const { domain, aliases, requiredAliases, clientLimits, auditScriptFile } = options;
  const apps = (options.protectedApps ?? []).map((name) => host(`${name}.${domain}`, "protected app"));
  const hosts = [...aliases.flatMap((alias) => aliasHosts(alias, domain)), ...apps];
  const start = aliases.find(({ isStart }) => isStart);
  if (start === undefined) throw new Error("haproxy.cfg: none of the aliases is the start, which has the login page");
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

  return `${baseSections(options, frontProxyTimeouts, true, options.cpus)}${auditScriptFile ? auditSections(options, auditScriptFile) : ""}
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
${accessRules(domain, hosts, options.access)}${auditScriptFile ? AUDIT_RULES : ""}  use_backend ${aliasBackendName(start)} if guarded door
${routes.join("")}${appRouting(options)}${aliases.map((alias) => aliasBackend(alias, domain)).join("")}${UNKNOWN_HOST}${CLIENTS_TABLE}`;
}

/** Rules of {@link SERVING_PATH} and {@link LEAVING_PATH}. */
function servingRules(paths: EdgePaths): string {
  const answer = (status: number, text: string) =>
    `http-request return status ${status} content-type text/plain string "${text}\\n" if serving`;
  return `  acl serving path ${SERVING_PATH} ${LEAVING_PATH}
  http-request set-log-level silent if serving
  http-request set-var(proc.leaving) bool(true) if { path ${LEAVING_PATH} } { src 127.0.0.1 }
  ${answer(503, "Leaving.")} { var(proc.leaving) -m bool }
  ${answer(503, "Not ready yet.")} { str(${NO_ROUTES_YET}),map_beg(${hostsMap(paths)}) -m found }
  ${answer(200, "Serving.")}
`;
}

/**
 * Answers a certificate authority that asks whether a host name is the cluster's. The answer is made of the question and the
 * account alone, so that any proxy can give it.
 */
function acmeRule(thumbprint: string | undefined): string {
  if (thumbprint === undefined) return "";
  const answer = `"%[path,field(-1,/)].${base64Url(thumbprint, "acmeThumbprint")}"`;
  const isAsked = "path_reg ^/\\.well-known/acme-challenge/[A-Za-z0-9_-]+$";
  return `  http-request return status 200 content-type text/plain lf-string ${answer} if { ${isAsked} }\n`;
}
