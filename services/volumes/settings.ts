import { blockStoreFolder } from "@drover/lib/block-volume";
import { type Credentials, parseCredentials } from "@drover/lib/credentials";
import {
  choiceFlag,
  integerFlag,
  optionalFlag,
  parseFlags,
  parseListen,
  requiredFlag,
  textFlag,
} from "@drover/lib/flags";
import { parseZookeeperUrl, type ZookeeperUrl } from "@drover/lib/zookeeper/url";
import { parseSizeGb } from "./create-options";

/** Clouds that volumes can come from. */
export const backendNames = ["loop", "cinder", "azuredisk", "none"] as const;
export type BackendName = (typeof backendNames)[number];

export interface Settings {
  backend: BackendName;
  zookeeper: ZookeeperUrl;
  /** This machine's name. */
  slave: string;
  /** Other clusters' volumes in the same project or subscription are ignored. */
  cluster: string;
  /** The ZooKeeper session timeout: how long a lease outlives its holder's last heartbeat. */
  graceMs: number;
  /** How long Docker may take to report the usage of all tasks. */
  usageTimeoutMs: number;
  /** The parent of the volumes' mount points. Mounts must propagate to the machine. */
  folder: string;
  /** Where Docker looks for plugins. */
  pluginFolder: string;
  controlSocket: string;
  /** The slave's Docker engine. Without it, a Mount call for a volume in use is always rejected. */
  dockerSocket?: string;
  /** The address of the API that lists volumes. */
  listen: { host: string; port: number };
  /** Credentials for that API. Default: none are required. */
  httpCredentials?: Credentials[];
  defaultSizeGb: number;
  /** Backend loop: the shared folder. */
  loopFolder: string;
  /** Backend cinder. */
  cinder: {
    authUrl?: string;
    region?: string;
    credentialId?: string;
    credentialSecret?: string;
    defaultType?: string;
    zone?: string;
  };
  /** Backend azuredisk. */
  azure: { clientId?: string; managementUrl: string };
}

function parseWord(text: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$/.test(text)) {
    throw new Error(`'${text}' is not a valid name: use letters, digits, dots and dashes`);
  }
  return text;
}

const FLAGS = {
  backend: choiceFlag(backendNames, "loop"),
  zk: requiredFlag(parseZookeeperUrl),
  slave: requiredFlag(parseWord),
  cluster: requiredFlag(parseWord),
  grace_seconds: integerFlag(10, 1, 600),
  usage_timeout_seconds: integerFlag(7, 1, 600),
  folder: textFlag("/var/lib/drover/volumes"),
  plugin_folder: textFlag("/run/docker/plugins"),
  control_socket: textFlag("/run/drover-volumes.sock"),
  docker_socket: textFlag(),
  listen: requiredFlag(parseListen),
  http_credentials: optionalFlag(parseCredentials),
  default_size_gb: { parse: parseSizeGb, initial: "16" },
  loop_folder: textFlag(blockStoreFolder),
  cinder_auth_url: textFlag(),
  cinder_region: textFlag(),
  /** The default volume type. Without it the cloud chooses, and may not encrypt. */
  cinder_default_type: textFlag(),
  cinder_zone: textFlag(),
  cinder_credential_id: textFlag(),
  /** `file:///…`, so that the secret is in no process list. */
  cinder_credential_secret: textFlag(),
  /** The managed identity, where the machine has several. */
  azure_client_id: textFlag(),
  azure_management_url: textFlag("https://management.azure.com"),
};

/** Reads VOLUMES_* from the environment. @throws FlagError with every problem */
export function readSettings(environment: Record<string, string | undefined>): Settings {
  const { values } = parseFlags(FLAGS, environment, { prefix: "VOLUMES_" });
  return {
    backend: values.backend,
    zookeeper: values.zk,
    slave: values.slave,
    cluster: values.cluster,
    usageTimeoutMs: values.usage_timeout_seconds * 1000,
    graceMs: values.grace_seconds * 1000,
    folder: values.folder,
    pluginFolder: values.plugin_folder,
    controlSocket: values.control_socket,
    dockerSocket: values.docker_socket,
    listen: values.listen,
    httpCredentials: values.http_credentials,
    defaultSizeGb: values.default_size_gb,
    loopFolder: values.loop_folder,
    cinder: {
      authUrl: values.cinder_auth_url,
      region: values.cinder_region,
      defaultType: values.cinder_default_type,
      zone: values.cinder_zone,
      credentialId: values.cinder_credential_id,
      credentialSecret: values.cinder_credential_secret,
    },
    azure: { clientId: values.azure_client_id, managementUrl: values.azure_management_url },
  };
}
