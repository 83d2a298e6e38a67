import { parseCredentials } from "@drover/lib/credentials";
import { type FlagValues, optionalFlag, parseFlags, parseListen, parseUrls, requiredFlag } from "@drover/lib/flags";

const table = {
  listen: requiredFlag(parseListen),
  mesos_urls: requiredFlag(parseUrls),
  marathon_urls: requiredFlag(parseUrls),
  /** The route controllers of the ingress proxies, which count traffic. */
  edge_urls: requiredFlag(parseUrls),
  /** The ingress proxies' plain HTTP ports. */
  proxy_urls: optionalFlag(parseUrls),
  /** `address:port,…` */
  zookeeper_servers: optionalFlag((text) => text.split(",").map((server) => new URL(`zk://${server}`).href)),
  /** Absent when Chronos runs on Marathon. */
  chronos_urls: optionalFlag(parseUrls),
  /** This machine's backup service. Absent unless backups are scheduled. */
  backup_url: optionalFlag((text) => new URL(text)),
  /** Absent unless monitoring is on. This machine's instance comes first. */
  prometheus_urls: optionalFlag(parseUrls),
  alertmanager_urls: optionalFlag(parseUrls),
  /** The public URL, `https://<domain>[:port]`. Apps are served on its subdomains. */
  front_door: requiredFlag(parsePublicUrl),
  /** The environment's name. */
  cluster: requiredFlag((text) => text),
  /** Required from the ingress proxies, and sent to the Mesos masters, Marathon, Chronos and monitoring. */
  core_credentials: optionalFlag(parseCredentials),
  /** Sent to agents, route controllers and volume drivers. */
  visitor_credentials: optionalFlag(parseCredentials),
  /** How long a drain waits before it kills tasks. */
  drain_timeout_seconds: { parse: parseSeconds, initial: "120" },
  machines: { parse: parseMachines, initial: "" },
};

export type Settings = FlagValues<typeof table>;

/** Reads the CONSOLE_* variables. @throws FlagError that lists every invalid one */
export function readSettings(environment: Record<string, string | undefined>): Settings {
  return parseFlags(table, environment, { prefix: "CONSOLE_" }).values;
}

function parsePublicUrl(text: string): URL {
  if (!/^https:\/\//.test(text) || !URL.canParse(text)) throw new Error(`'${text}' is not an https:// URL`);
  return new URL(text);
}

function parseSeconds(text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`'${text}' is not a number of seconds`);
  return Number(text);
}

/** Parses `ops100=10.77.0.10,…` into a map from address to name. */
function parseMachines(text: string): Map<string, string> {
  const pairs = text.split(",").filter(Boolean);
  return new Map(
    pairs.map((pair) => {
      const [name = "", address = ""] = pair.split("=");
      if (!name || !address) throw new Error(`'${pair}' is not name=address`);
      return [address, name];
    }),
  );
}
