import { readyTimeout } from "@drover/lib/ready-timeout";
import * as z from "zod";
import { invalidSetting } from "../invalid-setting";
import { label } from "../patterns";
import { wholeSeconds } from "./values";

const image = z
  .string()
  .regex(/^[a-z0-9][a-z0-9._/:-]*(@sha256:[0-9a-f]{64})?$/, "an image reference, name:tag or name@sha256:…");

/** Images of the cluster's services. Each is a folder in images/ or services/. */
export const imageNames = [
  "zookeeper",
  "mesos",
  "marathon",
  "chronos",
  "mesos-dns",
  "console",
  "config-server",
  "bind",
  "haproxy",
  "edge",
  "volumes",
  "registry",
] as const;

const monitoringImageNames = ["prometheus", "alertmanager", "node-exporter"] as const;

/** These are built and copied only for environments that use them. */
export const optionalImageNames = ["backup", ...monitoringImageNames] as const;

export type ImageName = (typeof imageNames)[number] | (typeof optionalImageNames)[number];

/** The images that an environment runs. */
export function imageNamesOf({ backup, monitoring }: { backup?: object; monitoring?: boolean }): ImageName[] {
  return [...imageNames, ...(backup ? (["backup"] as const) : []), ...(monitoring ? monitoringImageNames : [])];
}

/** Services that run in containers. The agent and node-exporter run directly on their machines. */
export const serviceNames = [
  ...imageNames.filter((name) => name !== "mesos"),
  "mesos-master",
  "kea",
  ...optionalImageNames.filter((name) => name !== "node-exporter"),
] as const;

export type ServiceName = (typeof serviceNames)[number];

const limits = z.strictObject({
  /** Memory limit. */
  memoryMb: z.int("a whole number of MB").min(32, "at least 32 MB").optional(),
  /** CPU limit in cores. */
  cpus: z.number().min(0.1, "at least 0.1 cores").max(64, "at most 64 cores").optional(),
});

const definitionPath = z
  .string()
  .regex(/^[^/].*\.(jsonc?|ya?ml)$/, "the path of a JSON or YAML file from the project's root");

const app = z.strictObject({
  /** JSON or YAML file of an app, a group, a job or a Compose project, relative to the project's root. */
  definition: definitionPath,
  /** Compose files that override it. Default: compose.override.yaml, if it exists. */
  overrides: z.array(definitionPath).optional(),
  /** Compose profiles to deploy. */
  profiles: z.array(z.string()).optional(),
  /** Name of the Compose project. Default: the file's `name`, or its folder's. */
  project: z
    .string()
    .regex(/^[a-z0-9][a-z0-9_-]*$/, "a name of lower-case letters, digits, - and _")
    .optional(),
  /** Environment variables, which override the file's. */
  variables: z.record(z.string(), z.string()).default({}),
  /** Sizes, zones and variables by app, like the `--set` option of `drover install`. */
  settings: z.record(z.string(), z.union([z.string(), z.number()], "a text or a number")).optional(),
  /** Secret variables. Set them with `drover config set --secret`. */
  secrets: z.record(z.string(), z.string()).default({}),
  /** Time that `up` waits for it to become healthy. */
  timeoutSeconds: wholeSeconds.min(10, "at least 10").max(3600, "at most 3600").default(300),
  /** Undo a change that is not healthy by then. */
  rollBack: z.boolean("true or false").default(false),
  /** Try each change on a [canary](apps.md#canary-releases) first. */
  canary: z
    .strictObject({
      /** New instances that run beside each changed app's old ones. */
      instances: z.int("a whole number").min(1, "at least 1").max(1000, "at most 1000").default(1),
      /** Time that they must stay healthy, without more 5xx responses than the old version. */
      watchSeconds: wholeSeconds.min(1, "at least 1").max(86_400, "at most 86400").default(60),
      /** `false` leaves them waiting for `drover promote` or `drover rollback`. */
      promote: z.boolean("true or false").default(true),
    })
    .optional(),
});

const registryLogin = z.strictObject({
  /** Host, with an optional port, as the images' names start with it. Docker Hub is `docker.io`. */
  server: z
    .string()
    .regex(/^[a-z0-9.-]+(:\d{1,5})?$/, "a registry's host and optional port, without a scheme or a path"),
  /** User for pulling. */
  username: z.string().regex(/^[^:]+$/, "a user's name, without a colon"),
  /** Its password or token. Set it with `drover config set --secret`. */
  password: z.string().min(1, "a password or a token"),
});

/** Docker keeps one login for each registry. */
export function registryLoginProblems(logins: Readonly<Record<string, { server: string }>>): string[] {
  const entries = Object.entries(logins);
  return entries.flatMap(([name, { server }]) => {
    const [first] = entries.find(([, other]) => other.server === server) ?? [];
    const advice = `drover:registryLogins.${first} is for the same registry, and Docker uses only one login for each`;
    return first === name ? [] : invalidSetting(`registryLogins.${name}.server`, server, advice);
  });
}

/** Settings for what the cluster runs. */
export const serviceSettings = {
  /** Apps, groups and jobs that Pulumi manages. */
  apps: z.record(label, app).default({}),

  /** Run the registry for `drover push`. Default: true if there is a shared volume. */
  appRegistry: z.boolean("true or false").optional(),

  /** Logins to private registries, with which every slave pulls the images of apps, pods and jobs. Core machines get the one for `registry`. */
  registryLogins: z.record(label, registryLogin).default({}),

  /** Chronos. */
  chronos: z
    .strictObject({
      /** Run it on the core machines, or as three instances of a Marathon app. */
      placement: z.enum(["core", "marathon"]).default("core"),
    })
    .prefault({}),

  /** Docker restart policy of core services. `on-failure` does not start them after a reboot. */
  restart: z.enum(["always", "unless-stopped", "on-failure:10"]).default("always"),

  /** Container limits by service. Default memory in MB: 2048 for zookeeper and prometheus, 1024 for mesos-master, marathon, chronos and backup, and less for the others. */
  limits: z.partialRecord(z.enum(serviceNames), limits).default({}),

  /** Images to use instead of Drover's, by name. They get the same settings. */
  images: z.partialRecord(z.enum([...imageNames, ...optionalImageNames]), image).default({}),

  /** Registry for Drover's own images. Azure creates one by default. */
  registry: z
    .strictObject({
      /** Host, with an optional port and path. */
      server: z
        .string()
        .regex(/^[a-z0-9.-]+(:\d{1,5})?(\/[a-z0-9._-]+)*$/, "a registry's host, port and path, without a scheme"),
      /** User for pushing. */
      username: z.string().optional(),
      /** Password for pushing. Set it with `drover config set --secret`. */
      password: z.string().optional(),
    })
    .optional(),

  /** Time that `up` waits for a machine or the cluster to become ready. Above 300, the timeouts of single steps on a machine grow in proportion. */
  readyTimeoutSeconds: wholeSeconds
    .min(10, "at least 10")
    .max(readyTimeout.maxSeconds, `at most ${readyTimeout.maxSeconds}`)
    .default(readyTimeout.defaultSeconds),

  /** Time that an update waits for a changed core service to become healthy, or for the rest of its quorum. It grows with `readyTimeoutSeconds` above 300. */
  gateTimeoutSeconds: wholeSeconds.min(10, "at least 10").max(3_600, "at most 3600, an hour").default(180),

  /** Interval of Docker's health checks of core services, which `status` reports. Each may take a third of it. Raise it if the checks overload slow machines. */
  coreHealthCheckSeconds: wholeSeconds.min(10, "at least 10").max(600, "at most 600").default(30),

  /** ZooKeeper session timeout of Mesos, Marathon and Chronos. Raise it if they lose their sessions on slow machines, but a failover can take as long. Default: 4 for Mesos, and 10 for the others. */
  sessionTimeoutSeconds: wholeSeconds.min(10, "at least 10").max(40, "at most 40, ZooKeeper's limit").optional(),
};
