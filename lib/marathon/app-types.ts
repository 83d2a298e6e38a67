/** An app's definition, in the networking format of Marathon 1.5 and later. Sizes are in MB, times in seconds. */

export type NetworkMode = "host" | "container" | "container/bridge" | "none";

export interface Network {
  mode: NetworkMode;
  /** Name of the container network; only with mode `container`. */
  name?: string;
  labels?: Record<string, string>;
}

export type PortProtocol = "tcp" | "udp" | "udp,tcp";

export interface PortMapping {
  /** 0: the same as the host port. */
  containerPort: number;
  /** 0: any free port of the agent; absent: not reachable through the host. */
  hostPort?: number;
  /** The service port, unique in the cluster. 0 in a request allocates one. */
  servicePort: number;
  protocol: PortProtocol;
  name?: string;
  labels: Record<string, string>;
  networkNames?: string[];
}

export interface PortDefinition {
  /** Service port, and with requirePorts the host port, too. */
  port: number;
  protocol: PortProtocol;
  name?: string;
  labels: Record<string, string>;
}

export interface HostVolume {
  containerPath: string;
  hostPath: string;
  mode: "RO" | "RW";
}

export interface ExternalVolume {
  containerPath: string;
  mode: "RO" | "RW";
  external: { name: string; provider: string; options: Record<string, string>; size?: number; shared?: boolean };
}

/** A volume on one agent that outlives its tasks. */
export interface PersistentVolume {
  containerPath: string;
  mode: "RW";
  persistent: {
    type: "root" | "path" | "mount";
    /** MB. */
    size: number;
    maxSize?: number;
    constraints: [field: string, operator: "LIKE" | "UNLIKE", value: string][];
    profileName?: string;
  };
}

export type Volume = HostVolume | ExternalVolume | PersistentVolume;

/** What happens to a resident app's tasks when their agent is unreachable. */
export interface Residency {
  relaunchEscalationTimeoutSeconds: number;
  taskLostBehavior: "WAIT_FOREVER" | "RELAUNCH_AFTER_TIMEOUT";
}

/** Limits above the reserved resources. Needs Mesos 1.10. */
export interface ResourceLimits {
  cpus?: number | "unlimited";
  mem?: number | "unlimited";
}

export interface DockerContainer {
  image: string;
  privileged: boolean;
  forcePullImage: boolean;
  parameters: { key: string; value: string }[];
}

export interface Container {
  type: "DOCKER" | "MESOS";
  docker?: DockerContainer;
  volumes: Volume[];
  portMappings?: PortMapping[];
}

export type HealthCheckProtocol = "HTTP" | "HTTPS" | "TCP" | "COMMAND" | "MESOS_HTTP" | "MESOS_HTTPS" | "MESOS_TCP";

export interface HealthCheck {
  protocol: HealthCheckProtocol;
  path?: string;
  portIndex?: number;
  port?: number;
  command?: { value: string };
  gracePeriodSeconds: number;
  intervalSeconds: number;
  timeoutSeconds: number;
  /** 0: never kill. */
  maxConsecutiveFailures: number;
  delaySeconds?: number;
  ignoreHttp1xx?: boolean;
  ipProtocol?: "IPv4" | "IPv6";
}

export interface ReadinessCheck {
  name: string;
  protocol: "HTTP" | "HTTPS";
  path: string;
  portName: string;
  intervalSeconds: number;
  timeoutSeconds: number;
  httpStatusCodesForReady: number[];
  preserveLastResponse: boolean;
}

export interface UpgradeStrategy {
  /** Share of the instances that stays healthy during a deployment, 0 to 1. */
  minimumHealthCapacity: number;
  /** Share of the instances that may run in addition during a deployment, 0 to 1. */
  maximumOverCapacity: number;
}

export type UnreachableStrategy = { inactiveAfterSeconds: number; expungeAfterSeconds: number } | "disabled";

export type ConstraintOperator = "UNIQUE" | "CLUSTER" | "GROUP_BY" | "MAX_PER" | "LIKE" | "UNLIKE" | "IS";
export type Constraint = [field: string, operator: ConstraintOperator, value?: string];

export interface Fetch {
  uri: string;
  extract: boolean;
  executable: boolean;
  cache: boolean;
  destPath?: string;
}

/** Environment variables: strings, or references to the definition's secrets. */
export type Variables = Record<string, string | { secret: string }>;

/** Sealed values from `POST /v2/secrets`, by name. */
export type Secrets = Record<string, { source: string }>;

/** An app with all defaults filled in, as Marathon stores it. */
export interface AppDefinition {
  id: string;
  cmd?: string;
  args?: string[];
  user?: string;
  env: Variables;
  secrets?: Secrets;
  labels: Record<string, string>;
  instances: number;
  cpus: number;
  mem: number;
  disk: number;
  gpus: number;
  executor: string;
  role: string;
  constraints: Constraint[];
  acceptedResourceRoles?: string[];
  fetch: Fetch[];
  dependencies: string[];
  backoffSeconds: number;
  backoffFactor: number;
  maxLaunchDelaySeconds: number;
  container?: Container;
  networks: Network[];
  portDefinitions?: PortDefinition[];
  requirePorts: boolean;
  healthChecks: HealthCheck[];
  readinessChecks: ReadinessCheck[];
  upgradeStrategy: UpgradeStrategy;
  unreachableStrategy: UnreachableStrategy;
  killSelection: "YOUNGEST_FIRST" | "OLDEST_FIRST";
  taskKillGracePeriodSeconds?: number;
  /** Present with persistent volumes only. */
  residency?: Residency;
  resourceLimits?: ResourceLimits;
  tty?: boolean;
  /** ISO 8601 with milliseconds; also the version's id. */
  version: string;
  /** Absent in responses to POST. */
  versionInfo?: { lastScalingAt: string; lastConfigChangeAt: string };
}

type PartialDeep<T> = T extends readonly unknown[] | string
  ? T
  : T extends object
    ? { [K in keyof T]?: PartialDeep<T[K]> }
    : T;

/** A submitted app. Every field is optional. */
export type AppRequest = { id?: string } & PartialDeep<
  Omit<AppDefinition, "id" | "version" | "versionInfo" | "container">
> & {
    container?: Record<string, unknown>;
  };
