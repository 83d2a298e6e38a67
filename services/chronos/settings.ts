import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { parseCredentials } from "@drover/lib/credentials";
import {
  booleanFlag,
  type Flag,
  type FlagValues,
  integerFlag,
  optionalFlag,
  parseFlags,
  parseInteger,
  pathFlag,
  requiredFlag,
  textFlag,
} from "@drover/lib/flags";
import { confinementFlags } from "@drover/lib/framework/confinement";
import { parseZookeeperUrl } from "@drover/lib/zookeeper/url";

const prefix = "CHRONOS_";
const week = 7 * 24 * 3600;

/** Upstream flags that Drover does not implement. They are rejected, because ignoring them would be unsafe. */
const unsupported = [
  "raven_dsn",
  "slack_url",
  "mattermost_url",
  "cassandra_contact_points",
  "cassandra_keyspace",
  "graphite_host_port",
  "https_port",
  "ssl_keystore_path",
  "ssl_keystore_password",
];

/** Accepted without effect: `task_epsilon` does nothing in 3.x, and queued runs always revive offers. */
const ignored = ["task_epsilon", "revive_offers_for_new_jobs"];

/** The supported upstream flags with upstream's defaults. Drover adds `secrets_key` and `mail_require_tls`. */
const table = {
  master: requiredFlag((text) => text),
  zk_hosts: { parse: parseHosts, initial: "localhost:2181" },
  zk_path: { parse: parsePath, initial: "/chronos/state" },
  zk_auth: optionalFlag(parseCredentials),
  zk_timeout: integerFlag(10_000, 1),
  hostname: textFlag(hostname()),
  http_address: optionalFlag((text) => text),
  http_port: integerFlag(8080, 0, 65535),
  http_credentials: optionalFlag(parseCredentials),
  user: textFlag("root"),
  ...confinementFlags,
  failover_timeout: integerFlag(week),
  mesos_framework_name: textFlag("chronos"),
  mesos_role: textFlag("*"),
  webui_url: optionalFlag((text) => text),
  mesos_checkpoint: booleanFlag(true),
  mesos_task_cpu: { parse: parseAmount, initial: "0.1" },
  mesos_task_mem: { parse: parseAmount, initial: "128" },
  mesos_task_disk: { parse: parseAmount, initial: "256" },
  mesos_authentication_principal: optionalFlag((text) => text),
  mesos_authentication_secret_file: pathFlag(),
  leader_max_idle_time: integerFlag(5_000, 1),
  failure_retry: integerFlag(60_000),
  disable_after_failures: integerFlag(0),
  reconciliation_interval: integerFlag(600, 1),
  min_revive_offers_interval: integerFlag(5_000),
  decline_offer_duration: optionalFlag((text) => parseInteger(text, 0, Number.MAX_SAFE_INTEGER)),
  job_history_limit: integerFlag(5, 0, 100),
  secrets_key: optionalFlag((text) => text),
  cluster_name: textFlag(),
  mail_server: optionalFlag(parseMailServer),
  mail_from: textFlag(),
  mail_user: textFlag(),
  mail_password: textFlag(),
  /** TLS from the first byte, which port 465 implies. */
  mail_ssl: booleanFlag(false),
  /** Whether STARTTLS with a valid certificate is required. Default: only with `mail_user`. */
  mail_require_tls: optionalFlag(booleanFlag(true).parse),
  http_notification_url: optionalFlag(parseNotificationUrl),
  /** `user:password` */
  http_notification_credentials: textFlag(),
} satisfies Record<string, Flag<unknown>>;

export type Settings = FlagValues<typeof table>;

/** Each flag with another one that it needs. */
const dependencies: [keyof Settings, keyof Settings][] = [
  ["mail_server", "mail_from"],
  ["mail_from", "mail_server"],
  ["mail_user", "mail_password"],
  ["mail_password", "mail_user"],
  ["http_notification_credentials", "http_notification_url"],
];

/**
 * Reads flags from arguments (`--zk_hosts h:2181`), as upstream's image does, or from variables (`CHRONOS_ZK_HOSTS`), as
 * other images do. `PORT0` is the HTTP port, as upstream has it; `PORT1`, for libmesos, is unused.
 * @throws FlagError for invalid values, Error for unknown, conflicting or unsupported flags
 */
export function readSettings(args: readonly string[], environment: Record<string, string | undefined>): Settings {
  const given: Record<string, string | undefined> = {};
  for (const [name, value] of [...fromEnvironment(environment), ...fromArguments(args)])
    given[variableOf(name)] = value;
  const rejected = unsupported.filter((name) => given[variableOf(name)] !== undefined);
  if (rejected.length > 0) throw new Error(`${rejected.join(", ")}: not supported by this Chronos, remove it`);
  if (environment.PORT0 !== undefined) given[variableOf("http_port")] = environment.PORT0;
  const { values } = parseFlags(table, given, { prefix, others: ignored.map(variableOf) });
  for (const [flag, needed] of dependencies) {
    if (values[flag] !== undefined && values[needed] === undefined) throw new Error(`${flag} needs ${needed}, too`);
  }
  return values;
}

/**
 * The credentials for the Mesos master; undefined when authentication is off.
 * @throws Error if the secret file is set without a principal
 */
export function mesosCredentials(settings: Settings): { principal: string; secret: string } | undefined {
  const { mesos_authentication_principal: principal, mesos_authentication_secret_file: file } = settings;
  if (principal === undefined || file === undefined) {
    if (file !== undefined)
      throw new Error("mesos_authentication_secret_file needs mesos_authentication_principal, too");
    return undefined;
  }
  return { principal, secret: readFileSync(file, "utf8").trim() };
}

function fromEnvironment(environment: Record<string, string | undefined>): [name: string, value: string][] {
  return Object.entries(environment).flatMap(([variable, value]) =>
    variable.startsWith(prefix) && value !== undefined
      ? [[variable.slice(prefix.length).toLowerCase(), value] as [string, string]]
      : [],
  );
}

/** Parses `--name value`, `--name=value` and bare switches. */
function fromArguments(args: readonly string[]): [name: string, value: string][] {
  const found: [string, string][] = [];
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, inline] = /^--([a-z][a-z0-9_-]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) throw new Error(`unexpected argument '${word}': use --flag value`);
    const flag = name.replaceAll("-", "_");
    const isSwitch = inline === undefined && (rest[0] === undefined || rest[0].startsWith("--"));
    found.push([flag, inline ?? (isSwitch ? "true" : (rest.shift() ?? ""))]);
  }
  return found;
}

function variableOf(name: string): string {
  return prefix + name.toUpperCase();
}

/** Parses `host:port,host:port`, or a ZooKeeper URL whose path is ignored. */
function parseHosts(text: string): string[] {
  if (/@/.test(text)) throw new Error("must not contain a password: set zk_auth instead");
  return parseZookeeperUrl(text.startsWith("zk://") ? text : `zk://${text}`).servers;
}

/** Parses `host` or `host:port`. The value is not quoted in the error, because it may contain a password. */
function parseMailServer(text: string): { host: string; port: number } {
  const [, ipv6, host = ipv6, port = "25"] = /^(?:\[([\da-f:]+)\]|([\w.-]+))(?::(\d+))?$/i.exec(text) ?? [];
  if (host === undefined) throw new Error("must be host:port, such as smtp.example.com:587");
  return { host, port: parseInteger(port, 1, 65_535) };
}

function parseNotificationUrl(text: string): URL {
  if (!/^https?:\/\//.test(text) || !URL.canParse(text)) throw new Error("must be an http:// or https:// URL");
  return new URL(text);
}

function parsePath(text: string): string {
  if (!/^(\/[\w.-]+)+$/.test(text)) throw new Error(`'${text}' is not a valid path: use one such as /chronos/state`);
  return text;
}

function parseAmount(text: string): number {
  const amount = Number(text);
  if (text.trim() === "" || !(amount > 0) || !Number.isFinite(amount))
    throw new Error(`'${text}' is not a number greater than 0`);
  return amount;
}
