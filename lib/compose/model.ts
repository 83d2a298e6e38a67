// A Compose project as compose-go prints it: merged, with variables replaced, absolute paths and only the long syntax.
// These are the keys that the conversion reads. keys.ts accounts for all others.

type Texts = Record<string, string>;

/** A size in bytes. */
type Bytes = string | number;

/** Such as `1m30s`. */
type Duration = string;

export interface Build {
  context: string;
  dockerfile?: string;
  dockerfile_inline?: string;
  target?: string;
  args?: Record<string, string | null>;
  labels?: Texts;
  additional_contexts?: Texts;
  secrets?: { source: string; target?: string }[];
  ssh?: string[];
  cache_from?: string[];
  cache_to?: string[];
  extra_hosts?: string[];
  entitlements?: string[];
  no_cache_filter?: string[];
  platforms?: string[];
  network?: string;
  shm_size?: Bytes;
  no_cache?: boolean;
  pull?: boolean;
}

export interface Port {
  target: number;
  published?: string;
  host_ip?: string;
  protocol?: string;
  app_protocol?: string;
}

export interface Mount {
  type: string;
  source?: string;
  target: string;
  read_only?: boolean;
  volume?: { nocopy?: boolean; subpath?: string };
  tmpfs?: { size?: Bytes; mode?: number };
}

/** A service's use of a secret or a config. */
export interface FileUse {
  source: string;
  target?: string;
  /** In octal. */
  mode?: string | number;
}

export interface HealthCheck {
  test?: string[];
  interval?: Duration;
  timeout?: Duration;
  start_period?: Duration;
  retries?: number;
  disable?: boolean;
}

interface Resources {
  cpus?: number | string;
  memory?: Bytes;
  pids?: number;
}

export interface Service {
  image?: string;
  build?: Build;
  platform?: string;
  runtime?: string;
  pull_policy?: string;
  command?: string[] | null;
  entrypoint?: string[] | null;
  environment?: Record<string, string | null>;
  env_file?: (string | { path: string })[];
  label_file?: string[];
  labels?: Texts;
  ports?: Port[];
  expose?: string[];
  container_name?: string;
  hostname?: string;
  links?: string[];
  networks?: Record<string, { aliases?: string[] } | null>;
  network_mode?: string;
  extra_hosts?: string[];
  dns_opt?: string[];
  dns_search?: string[];
  depends_on?: Record<string, { condition: string }>;
  healthcheck?: HealthCheck;
  restart?: string;
  stop_grace_period?: Duration;
  volumes?: Mount[];
  tmpfs?: string[];
  secrets?: FileUse[];
  configs?: FileUse[];
  scale?: number;
  cpus?: number | string;
  mem_limit?: Bytes;
  mem_reservation?: Bytes;
  pids_limit?: number;
  read_only?: boolean;
  stdin_open?: boolean;
  privileged?: boolean;
  security_opt?: string[];
  sysctls?: Texts;
  ulimits?: Record<string, number | { soft?: number; hard?: number }>;
  devices?: { source: string; target?: string; permissions?: string }[];
  deploy?: {
    mode?: string;
    replicas?: number;
    labels?: Texts;
    resources?: { limits?: Resources; reservations?: Resources };
    restart_policy?: { condition?: string };
    update_config?: { order?: string };
    placement?: { max_replicas_per_node?: number };
  };
}

/** The definition of a secret or a config. */
export interface FileSource {
  file?: string;
  environment?: string;
  content?: string;
}

export interface Volume {
  /** `<project>_<key>`, unless the file gives one. */
  name: string;
  external?: boolean;
  driver?: string;
  labels?: Texts;
}

export interface Project {
  name: string;
  services: Record<string, Service>;
  networks?: Record<string, object>;
  volumes?: Record<string, Volume>;
  secrets?: Record<string, FileSource>;
  configs?: Record<string, FileSource>;
}

const unitSeconds: Record<string, number> = { h: 3600, m: 60, s: 1, ms: 1e-3, µs: 1e-6, us: 1e-6, ns: 1e-9 };

export function secondsOf(duration: Duration | undefined): number | undefined {
  if (duration === undefined) return undefined;
  const parts = [...duration.matchAll(/([\d.]+)([a-z\u00b5]+)/g)];
  return parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (unitSeconds[unit] ?? 0), 0);
}

/** A project's or a service's name as a part of a Marathon id, which has no capitals or underscores. */
export function idOf(name: string): string {
  return name
    .toLowerCase()
    .replace(/[^a-z0-9-]/g, "-")
    .replace(/^-+|-+$/g, "");
}

export const replicasOf = ({ deploy, scale }: Service): number => deploy?.replicas ?? scale ?? 1;
