import { fileSystems, maxSizeGb, maxVolumeName, volumeNamePattern } from "@drover/lib/block-volume";
import * as z from "zod";
import { maxCoreId, parseSubnet } from "./addresses";
import { cloudNames, sections } from "./clouds";
import { oidc } from "./oidc-schema";
import { label, labelPattern, plainWord, volumeOwner } from "./patterns";
import { policy } from "./policy-schema";

const domain = z
  .string()
  .max(200, "at most 200 characters")
  .refine((text) => text.split(".").length >= 2 && text.split(".").every((part) => labelPattern.test(part)), {
    message: "a DNS domain of at least two lower-case labels, for instance drover.localhost",
  });

const subnet = z.string().refine((text) => parseSubnet(text) !== undefined, {
  message: "an IPv4 network with its first address, /8 to /30, for instance 10.77.0.0/24",
});

const port = z.int("a whole number").min(1, "1 to 65535").max(65535, "1 to 65535");
const wholeSeconds = z.int("a whole number of seconds");
const machineCount = z.int("a whole number").min(0, "0 or more").max(100_000, "at most 100000");

const image = z
  .string()
  .regex(/^[a-z0-9][a-z0-9._/:-]*(@sha256:[0-9a-f]{64})?$/, "an image reference, name:tag or name@sha256:…");

/** Images of the cluster's services: each is a folder in images/ or services/, and an environment can replace it. */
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

export type ImageName = (typeof imageNames)[number];

/** Services that run in containers, whose limits can be set. The agent runs on its slave itself, without any. */
export const serviceNames = [...imageNames.filter((name) => name !== "mesos"), "mesos-master", "kea"] as const;

export type ServiceName = (typeof serviceNames)[number];

const quotaGb = z.number().min(0.01, "at least 0.01 GB").max(1_000_000, "at most 1000000 GB");

const volumeFolder = z
  .string()
  .max(255, "at most 255 characters")
  .regex(/^(\/[A-Za-z0-9_-][A-Za-z0-9._-]*)+$/, "a path from the volume's root, for instance /apache2/srv");

const volumeName = z
  .string()
  .max(maxVolumeName, `at most ${maxVolumeName} characters`)
  .regex(volumeNamePattern, "lower-case letters, digits, dashes, underscores and single inner dots");

/** A volume that the environment declares. Beside its size, only whether it is protected may change later. */
const blockVolume = z.strictObject({
  /** It grows with this number. It never shrinks. */
  sizeGb: z.int("a whole number of GB").min(1, "at least 1 GB").max(maxSizeGb, `at most ${maxSizeGb} GB`),
  /** What it is formatted with when a task first mounts it. */
  fs: z.enum(fileSystems).default("ext4"),
  /** One of the cloud's volume types. Default: the cloud's, in stacks/clouds. */
  type: plainWord.optional(),
  /** Availability zone (clouds azure and openstack). Default: on Azure all of them, else the cloud's choice. */
  zone: plainWord.optional(),
  /** True: Pulumi refuses to remove it, and leaves it when the stack goes. Default: true where purpose is production. */
  protect: z.boolean("true or false").optional(),
});

const limits = z.strictObject({
  /** Memory limit of the container in MB. */
  memoryMb: z.int("a whole number of MB").min(32, "at least 32 MB").optional(),
  /** CPU limit of the container in cores. */
  cpus: z.number().min(0.1, "at least 0.1 cores").max(64, "at most 64 cores").optional(),
});

const coreMachine = z.strictObject({
  /** ZooKeeper's server id, and what the machine's address is counted from. Never reuse or change one. */
  id: z.int("a whole number").min(1, `1 to ${maxCoreId}`).max(maxCoreId, `1 to ${maxCoreId}`),
  /** Availability zone or rack; no two core machines share one where there are enough. Default: by its id. */
  zone: plainWord.optional(),
});

/** What each slave offers to Mesos; what is not given is the cloud's to say: detected on a virtual machine. */
const offered = {
  cpus: z.number().min(0.1, "at least 0.1").max(256, "at most 256").optional(),
  memoryMb: z.int("a whole number of MB").min(64, "at least 64 MB").optional(),
  diskMb: z.int("a whole number of MB").min(64, "at least 64 MB").optional(),
  /** Ports that apps may ask for by number. Free ones are given out of 31000 to 32000, which are always offered. */
  ports: z.array(port).default([]),
};

/** Mesos attributes, for constraints: rack, zone, … */
const attributes = z.record(plainWord, plainWord).default({});

/** The size of a virtual machine as its cloud calls it: Standard_D4s_v5, m1.large. */
const size = plainWord.optional();
const diskGb = z.int("a whole number of GB").min(10, "at least 10 GB").max(32_767, "at most 32767 GB");

/** Slaves that are alike. */
const pool = z.strictObject({
  /** How many. The pool `slave` has no number of its own: it has as many as `slaves` says. */
  number: machineCount.optional(),
  /** Number of the pool's first slave, from which names and addresses are counted. Never change it. */
  first: z.int("a whole number").min(0, "0 or more").default(0),
  size,
  /** Availability zones or racks, one after the other. Default: all there are. */
  zones: z.array(plainWord).min(1, "at least one zone").optional(),
  attributes,
  /** Spot machines: cheaper, and taken away by the cloud at any time (azure). */
  spot: z.boolean("true or false").default(false),
});

/** Something that the cluster runs. */
const app = z.strictObject({
  /** Its file, from the repository's root: an app or a group of Marathon, or a job of Chronos. */
  definition: z.string().regex(/^[^/].*\.json$/, "the path of a .json file from the repository's root"),
  /** Variables for its environment, beside those of its file or in their place. */
  variables: z.record(z.string(), z.string()).default({}),
  /** The same for what nobody may read: `pulumi config set --secret --path 'drover:apps.web.secrets.TOKEN'`. */
  secrets: z.record(z.string(), z.string()).default({}),
  /** How long `pulumi up` waits until it is healthy. */
  timeoutSeconds: wholeSeconds.min(10, "at least 10").max(3600, "at most 3600").default(300),
  /** True: what is not healthy by then is taken back to what there was. */
  rollBack: z.boolean("true or false").default(false),
});

const cidrs = z.array(
  z.string().refine((text) => /^0\.0\.0\.0\/0$/.test(text) || parseSubnet(text, 32) !== undefined, {
    message: "an IPv4 network with its first address, for instance 203.0.113.0/24 or 203.0.113.7/32",
  }),
);

/** It stands in units and environment files as it is. */
const url = z
  .url({ protocol: /^https?$/, error: "a URL that begins with http:// or https://" })
  .regex(/^[\w.~:/?#[\]@!$&()*+,;=%-]*$/, "a URL in ASCII with blanks, quotes and backslashes escaped, as in %20");

/** The configuration of one environment, as written in stacks/Pulumi.<environment>.yaml. */
export const configuration = z.strictObject({
  /** Where machines come from. */
  cloud: z.enum(cloudNames).default("docker"),
  /** How many slaves: the number of the pool `slave`. */
  slaves: machineCount.default(2),
  /** What slaves are made of, and further pools beside the pool `slave`. */
  pools: z.record(label, pool).default({}),
  /** A test environment may be torn down at any time; what production keeps data on is protected and retained. */
  purpose: z.enum(["test", "production"]).default("test"),
  /** The cluster's DNS domain; services are `<name>.<domain>`. */
  domain: domain.default("drover.localhost"),

  /**
   * Counts the steps of `drover rotate`. The cluster's secrets change in three: new ones are accepted, then they are used,
   * then the old ones are refused.
   */
  rotation: z.int("a whole number").min(0, "0 or more").default(0),

  network: z.strictObject({ subnet: subnet.default("10.77.0.0/24") }).prefault({}),

  /** Racks or rooms that machines are spread over. A cloud's availability zones are in its own section. */
  zones: z
    .array(plainWord)
    .refine((zones) => new Set(zones).size === zones.length, { message: "different names" })
    .default([]),

  /** Core machines by name. One, three or five: an even ensemble survives no more failures than the odd one below it. */
  core: z
    .record(label, coreMachine)
    .refine((machines) => [1, 3, 5].includes(Object.keys(machines).length), { message: "1, 3 or 5 machines" })
    .refine((machines) => new Set(Object.values(machines).map(({ id }) => id)).size === Object.keys(machines).length, {
      message: "machines with different ids",
    })
    .refine((machines) => !Object.keys(machines).some((name) => /^slave-\d+$/.test(name)), {
      message: "names other than slave-…, which are the slaves'",
    })
    .default({
      ops100: { id: 1 },
      ops110: { id: 2 },
      ops120: { id: 3 },
    }),

  frontDoor: z
    .strictObject({
      /** Its ports on the user's machine (cloud docker). */
      httpPort: port.default(8080),
      httpsPort: port.default(8443),
      /** Service ports of apps that are open to the outside as well, for what is not to be had by host name and HTTPS. */
      ports: z
        .array(z.int("a whole number").min(10_000, "10000 to 20000").max(20_000, "10000 to 20000"))
        .refine((ports) => new Set(ports).size === ports.length, { message: "different ports" })
        .default([]),
    })
    .refine(({ httpPort, httpsPort }) => httpPort !== httpsPort, { message: "two different ports" })
    .prefault({}),

  /** What the front door shows besides the cluster's own certificate, which browsers do not know. */
  certificate: z
    .strictObject({
      /** PEM file with a certificate and its chain. */
      file: z.string().min(1, "a file's path").optional(),
      /** Its key in PEM: `pulumi config set --secret --path drover:certificate.key < key.pem`. */
      key: z.string().optional(),
      /** An authority that issues certificates for all other host names, of services and of apps, by ACME. */
      acme: z
        .strictObject({
          directory: url.default("https://acme-v02.api.letsencrypt.org/directory"),
          /** PEM file: who has signed the directory's own certificate, where that is no public authority. */
          caFile: z.string().min(1, "a file's path").optional(),
          /** Where it writes to when something is wrong with a certificate. */
          email: z.email("an e-mail address"),
        })
        .optional(),
    })
    .prefault({}),

  /** Where people log in by their own names: oidc-schema.ts. */
  oidc: oidc.optional(),

  /** What each slave offers to Mesos, in whatever pool. */
  slave: z.strictObject({ ...offered, attributes }).prefault({}),

  /** Virtual machines (clouds azure and openstack). */
  machines: z
    .strictObject({
      /** `diskGb`: the data disk, which outlives its machine. */
      core: z.strictObject({ size, diskGb: diskGb.default(128) }).prefault({}),
      slave: z.strictObject({ size, diskGb: diskGb.default(64) }).prefault({}),
      bastion: z.strictObject({ size }).prefault({}),
    })
    .prefault({}),

  /** Who reaches what from outside (clouds azure and openstack). */
  access: z
    .strictObject({
      /** Networks that may log in to the bastion; whoever runs `pulumi up` must be in one. */
      sshFrom: cidrs.default([]),
      /** Networks that may use the front door. */
      webFrom: cidrs.default(["0.0.0.0/0"]),
    })
    .prefault({}),

  /** Put on everything that can carry a tag, beside the environment's name. */
  tags: z.record(plainWord, plainWord).default({}),

  /** The registry that Drover's own images are pushed to and pulled from. Azure makes one when none is given. */
  registry: z
    .strictObject({
      server: z
        .string()
        .regex(/^[a-z0-9.-]+(:\d{1,5})?(\/[a-z0-9._-]+)*$/, "a registry's host, port and path, without a scheme"),
      /** For pushing from this computer; set the password with `pulumi config set --secret --path`. */
      username: z.string().optional(),
      password: z.string().optional(),
    })
    .optional(),

  /** For closed networks: where Docker pulls public images, where apt gets packages, and the way to everything else. */
  registryMirror: url.optional(),
  aptMirror: url.optional(),
  httpProxy: url.optional(),

  /** What only one cloud reads: stacks/clouds. */
  ...sections,

  /** A slave that gives the master no sign of life for so long is lost, and its tasks start elsewhere. */
  slaveTimeoutSeconds: wholeSeconds.min(5, "at least 5").max(600, "at most 600").default(75),

  /**
   * A slave that goes is emptied first. Its tasks may take so long to be healthy elsewhere, or to end by themselves, as
   * jobs do; what is left then is ended.
   */
  drainTimeoutSeconds: wholeSeconds.min(0, "0 or more").max(86_400, "at most 86400, a day").default(120),

  /**
   * Slaves whose settings or images have changed are made again, after a drain. So many may be away at once; the next one
   * goes when those before it can be given tasks again.
   */
  maxUnavailable: z.int("a whole number").min(1, "at least 1").default(1),

  /** Block volumes of tasks (services/volumes); their backend is the cloud's own block storage. */
  volumes: z
    .strictObject({
      /**
       * How long a volume stays with a slave that gives no sign of life before another may take it by force: the time-out
       * of its session with ZooKeeper, which must outlast the silent end of that one's leader (docs/decisions/block-volumes.md).
       */
      graceSeconds: wholeSeconds
        .min(4, "at least 4, the shortest session that ZooKeeper grants")
        .max(40, "at most 40, the longest session that ZooKeeper grants")
        .default(18),
      /** Size of a volume that is made without one. */
      defaultSizeGb: z.int("a whole number of GB").min(1, "at least 1 GB").max(32_767, "at most 32767 GB").default(16),
    })
    .prefault({}),

  /**
   * Block volumes that are there before any task asks for them, by name. Those that tasks make themselves are the tasks':
   * no stack knows of them.
   */
  blockVolumes: z.record(volumeName, blockVolume).default({}),

  /** GlusterFS on the core machines' data disks, which every slave has at /mnt/gv0. */
  sharedVolume: z
    .strictObject({
      enabled: z.boolean().default(true),
      /** The most that it holds, in GB. Default: what the data disks hold. */
      sizeGb: quotaGb.optional(),
      /**
       * Space in GB that the volume leaves free on each data disk, for ZooKeeper and the Mesos masters. Default: 5% of the
       * disk, from 1 to 10 GB; 2 GB on Docker.
       */
      reserveGb: quotaGb.optional(),
      /** The most that single folders of it hold, in GB, by path from its root. They are made where missing. */
      quotasGb: z.record(volumeFolder, quotaGb).default({}),
      /**
       * Certificates and encryption between machines, for files and management. Set it before the first
       * start. Default: as `internalAuth`.
       */
      tls: z.boolean().optional(),
    })
    .prefault({}),

  /**
   * The cluster's own registry, for images of apps: `drover push` writes to it, every slave pulls from it. It keeps them on
   * the shared volume. Default: there is one where there is a shared volume.
   */
  appRegistry: z.boolean("true or false").optional(),

  /** With `internalAuth`: apps, pods and jobs that may ask for all of their slave, and be root there (docs/security.md). */
  unconfined: z
    .strictObject({
      apps: z.array(z.string().regex(/^(\/[a-z0-9.-]+)+$/, "an id such as /monitoring/agent")).default([]),
      jobs: z.array(z.string().regex(/^\w[\w.-]*$/, "a job's name")).default([]),
    })
    .prefault({}),

  /**
   * With `internalAuth` an app or job has the block volumes and shared folders that are named after it (docs/security.md).
   * These have others, too: `media: [web, resize]` gives `media` and `media_…` to the apps /web and /resize.
   */
  volumeUsers: z.record(volumeOwner, z.array(volumeOwner)).default({}),

  /** Where BIND sends what it does not know: addresses of resolvers. Default: the cloud's own. */
  dns: z.strictObject({ forwarders: z.array(z.ipv4("an IPv4 address")).optional() }).prefault({}),

  /** A git repository whose files the configuration servers serve beside the rendered ones. */
  configRepository: z
    .strictObject({
      url: z.url("a URL"),
      branch: plainWord.default("main"),
      intervalSeconds: wholeSeconds.min(5, "at least 5").default(30),
    })
    .optional(),

  /**
   * DHCP for machines that you rack yourself, by Kea on every core machine. Its configuration is kea/kea-dhcp4.conf in the
   * configRepository.
   */
  dhcp: z.boolean("true or false").default(false),

  /**
   * Where Chronos runs: `core` beside Marathon on every core machine, `marathon` as three instances of an app. Its name
   * and its jobs are the same.
   */
  chronos: z.strictObject({ placement: z.enum(["core", "marathon"]).default("core") }).prefault({}),

  /**
   * Services ask for passwords inside the cluster, too (docs/security.md). It is chosen before the first start, and stays.
   * Default: on, but for cloud `docker`.
   */
  internalAuth: z.boolean("true or false").optional(),

  /** With `internalAuth`: frameworks of your own that Mesos lets in, by name (docs/framework.md). */
  frameworks: z
    .record(
      label,
      z.strictObject({
        /** As whom its tasks may run. */
        users: z.array(plainWord).min(1, "at least one").default(["nobody"]),
        /** Mesos' roles that it may take. */
        roles: z.array(z.string().min(1, "a role's name")).min(1, "at least one").default(["*"]),
      }),
    )
    .default({}),

  /** What runs on the cluster, by name. */
  apps: z.record(label, app).default({}),

  /** Restart policy of core services. Docker does not start an on-failure container again after a reboot. */
  restart: z.enum(["always", "unless-stopped", "on-failure:10"]).default("always"),

  /** Limits by service; the defaults are in components/core. */
  limits: z.partialRecord(z.enum(serviceNames), limits).default({}),

  /** Images in the place of Drover's, by name; they are given the same settings. */
  images: z.partialRecord(z.enum(imageNames), image).default({}),

  /** What the policy pack holds this environment to: policy-schema.ts. */
  policy,

  /** How long `pulumi up` waits for the cluster to be ready. */
  readyTimeoutSeconds: wholeSeconds.min(10, "at least 10").max(3600, "at most 3600").default(300),
});

export type Configuration = z.infer<typeof configuration>;
