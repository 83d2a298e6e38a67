import { COUNT_CLIENT_IF_POSSIBLE } from "@drover/lib/haproxy";
import type { AppRoutes, Backend, PortRoute, Server } from "./types";

/**
 * Keywords of every server, in the file and at run time alike: HAProxy's default-server does not reach servers that
 * are added at run time. Health is Marathon's to say; the checks find a dead host before Mesos does, and are frequent only
 * once a request has failed, since every proxy checks every server. The weight leaves room for servers that get less.
 */
const serverKeywords =
  "check inter 10s fastinter 1s downinter 2s fall 2 rise 1 observe layer4 error-limit 1 on-error fastinter weight 100";

/** The parts of the configuration that stand for one app. */
interface Rendered {
  /** Without servers: two equal texts differ in nothing that the runtime API cannot change. */
  structure: string;
  /** Sections of HAProxy's configuration: backends and service ports. */
  sections: string;
  /** The same, encoded: doing that for all apps at every change would be most of its cost. */
  bytes: Buffer;
  /** Lines of the map from `<host><path>` to backend. */
  hosts: string;
}

/** An app's routes never change, so that its texts are made once however often the others change. */
const known = new WeakMap<AppRoutes, Rendered>();

export function render(app: AppRoutes): Rendered {
  const found = known.get(app);
  if (found) return found;
  const hosts = app.hosts.map(({ host, path, backend }) => `${host}${path} ${backend}\n`).join("");
  const sections = (withServers: boolean) =>
    [
      `# ${app.appId}\n`,
      ...app.backends.map((backend) => renderBackend(backend, withServers)),
      ...app.ports.map(renderPort),
      "\n",
    ].join("");
  const whole = sections(true);
  const rendered = { hosts, sections: whole, bytes: Buffer.from(whole), structure: sections(false) + hosts };
  known.set(app, rendered);
  return rendered;
}

export function frontendName(port: number): string {
  return `port_${port}`;
}

/** What follows `server <name>` in the file, and `add server <backend>/<name>` at run time. */
export function serverWords({ address, port, options }: Server): string {
  return `${address}:${port} ${serverKeywords}${options && ` ${options}`}`;
}

/**
 * A request that met a closing server is tried on another one: always when it was not delivered, and when it may have
 * been, only where doing it twice is harmless.
 */
function renderBackend({ name, mode, lines, users, servers }: Backend, withServers: boolean): string {
  const list = users.length > 0 ? [`userlist users_${name}`, ...users.map((user) => `  ${user}`)] : [];
  const http =
    mode === "http"
      ? [
          "option forwardfor if-none",
          "retry-on conn-failure empty-response",
          "http-request disable-l7-retry unless { method GET HEAD OPTIONS }",
        ]
      : [];
  const own = withServers ? servers.map((server) => `server ${server.name} ${serverWords(server)}`) : [];
  const body = [`mode ${mode}`, ...http, ...lines, ...own].map((line) => `  ${line}`);
  return `${[...list, `backend ${name}`, ...body].join("\n")}\n`;
}

function renderPort({ port, mode, backend, clientTimeout }: PortRoute): string {
  const log = mode === "http" ? "httplog" : "tcplog";
  const timeout = clientTimeout ? `  timeout client ${clientTimeout}\n` : "";
  return `frontend ${frontendName(port)}\n  bind :${port}\n  mode ${mode}\n  option ${log}\n${timeout}${COUNT_CLIENT_IF_POSSIBLE}  default_backend ${backend}\n`;
}
