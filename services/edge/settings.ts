import type { AuthApiSettings } from "@drover/lib/auth-api";
import { type Credentials, parseCredentials } from "@drover/lib/credentials";
import {
  integerFlag,
  optionalFlag,
  parseFlags,
  parseInteger,
  parseListen,
  parseUrls,
  requiredFlag,
  textFlag,
} from "@drover/lib/flags";
import type { IngressCertificates } from "@drover/lib/ingress-certificates";
import { parseHostName } from "./routes/host-name";
import type { PortRange } from "./routes/route-table";

/**
 * `front`: the way in from outside; what has HAPROXY_GROUP must be in the group `external` to be found there.
 * `slave`: for the apps among themselves; serves all of them.
 */
type Role = "front" | "slave";

export interface Settings {
  role: Role;
  marathonUrls: string[];
  marathonCredentials?: Credentials;
  /** Who may read what the edge tells of itself. Default: everybody. */
  httpCredentials?: Credentials[];
  domain: string;
  routesDir: string;
  haproxyConfig: string;
  masterSocket: string;
  /** Between full reads when no event asks for one. */
  pollSeconds: number;
  servicePorts: PortRange;
  /** Those of the front door; a proxy without TLS has none. */
  certificates?: IngressCertificates;
  /** Of the audit log and of logins, beside a front proxy. */
  door?: AuthApiSettings;
  /** Where the edge's own /health and /metrics listen. */
  listen: { host: string; port: number };
}

const FLAGS = {
  role: requiredFlag(parseRole),
  marathon_urls: requiredFlag(parseUrls),
  marathon_credentials: optionalFlag(parseCredentials),
  http_credentials: optionalFlag(parseCredentials),
  domain: requiredFlag(parseHostName),
  routes_dir: textFlag("/var/lib/drover/routes"),
  haproxy_config: textFlag("/usr/local/etc/haproxy/haproxy.cfg"),
  master_socket: textFlag("/run/haproxy/master.sock"),
  poll_seconds: integerFlag(30, 1, 3600),
  service_ports: { parse: parseRange, initial: "10000-20000" },
  certificates: optionalFlag((text) => JSON.parse(text) as IngressCertificates),
  door: optionalFlag((text) => JSON.parse(text) as AuthApiSettings),
  listen: { parse: parseListen, initial: "127.0.0.1:9091" },
};

/** Reads EDGE_* from the environment. @throws FlagError with all that is wrong */
export function readSettings(environment: Record<string, string | undefined>): Settings {
  const { values } = parseFlags(FLAGS, environment, { prefix: "EDGE_" });
  return {
    role: values.role,
    marathonUrls: values.marathon_urls,
    marathonCredentials: values.marathon_credentials?.[0],
    httpCredentials: values.http_credentials,
    domain: values.domain,
    routesDir: values.routes_dir,
    haproxyConfig: values.haproxy_config,
    masterSocket: values.master_socket,
    pollSeconds: values.poll_seconds,
    servicePorts: values.service_ports,
    ...(values.certificates && { certificates: values.certificates }),
    door: values.door,
    listen: values.listen,
  };
}

function parseRole(text: string): Role {
  if (text !== "front" && text !== "slave") throw new Error(`'${text}' is neither front nor slave`);
  return text;
}

function parseRange(text: string): PortRange {
  const [first = "", last = ""] = text.split("-");
  const range = { first: parseInteger(first, 1, 65_535), last: parseInteger(last, 1, 65_535) };
  if (range.first > range.last) throw new Error(`'${text}' ends before it begins`);
  return range;
}
