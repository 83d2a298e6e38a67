import { version as sdkVersion } from "@pulumi/openstack/package.json";
import * as z from "zod";
import { plainWord, zones } from "../patterns";
import { type CloudFacts, comingDisks, zoneProblem } from "./cloud";

/** The plugins that the program works with. The SDK is that of the first, whose version alone has a "v" prefix. */
const pluginVersions = [sdkVersion.replace(/^v/, ""), "5.4.1"] as const;

/** The settings in `drover:openstack`. */
export const openstack = z.strictObject({
  /** Name of the cloud in `clouds.yaml`. Default: the `OS_…` variables. */
  cloud: plainWord.optional(),
  /** Version of Pulumi's OpenStack plugin. New environments set 5.4.1, which also finds Cinder as `block-storage`. */
  pluginVersion: z.enum(pluginVersions).default(pluginVersions[0]),
  /** Region name. */
  region: plainWord.optional(),
  /** PEM file with the CA of the cloud's endpoints, if it is private. */
  caFile: z.string().min(1, "a file's path").optional(),
  /** Availability zones to spread machines over. Default: the scheduler's choice. */
  zones: zones.default([]),
  /** The zones that Cinder has too. Default: `zones`. */
  volumeZones: zones.optional(),
  /** Nova's `cross_az_attach`. If it is false, each slave creates volumes in its own zone. Default: true. */
  crossZoneAttach: z.boolean("true or false").optional(),
  /** Network for floating addresses. */
  externalNetwork: plainWord,
  /** Name of a Debian 13 or 12 image. */
  image: z.string().min(1, "an image's name"),
  /** Boot from a volume of this size. Default: boot from the image. */
  bootVolumeGb: z.int("a whole number of GB").min(10, "at least 10 GB").optional(),
  /** Create new machines' boot volumes in the stack, for clouds where Nova's wait for them times out. Default: Nova creates them. */
  createBootVolumes: z.boolean("true or false").optional(),
  /** Type of all volumes. Choose one that encrypts. Default: the cloud's. */
  volumeType: plainWord.optional(),
  /**
   * Restrict the slaves' credential with access rules. Turn it off only if Cinder or Nova rejects them; see
   * `policy.credentialWithoutRules`.
   */
  accessRules: z.boolean("true or false").default(true),
  /** Octavia, or a virtual address that keepalived holds on the core machines. */
  loadBalancer: z.enum(["octavia", "keepalived"]).default("octavia"),
  /** Octavia's provider, such as `amphora`. `ovn` is not supported. Changing it replaces the load balancer. Default: the cloud's. */
  loadBalancerProvider: plainWord
    .refine((name) => name !== "ovn", "another provider; ovn has no allowed CIDRs or HTTP health checks")
    .optional(),
});

export type OpenStackSettings = z.infer<typeof openstack>;

/** Plugin 3 finds Cinder only as `volumev3`, even with an endpoint override, and takes server group policies as a list. */
export function usesPlugin3(settings?: Partial<OpenStackSettings>): boolean {
  return (settings?.pluginVersion ?? pluginVersions[0]).startsWith("3.");
}

/** The directory on a slave with the volume driver's credential. */
const loginFolder = "/etc/drover/volumes";

/** The driver waits until these files exist. */
export const cinderFiles = {
  credentialId: `${loginFolder}/credential-id`,
  credentialSecret: `${loginFolder}/credential-secret`,
  authority: `${loginFolder}/authority.pem`,
} as const;

/** Zones that volumes can be in. */
export function volumeZones({ zones = [], volumeZones = zones }: Partial<OpenStackSettings>): readonly string[] {
  return volumeZones;
}

/** Nova's default quota for the members of a server group. */
const groupSize = 10;

/** Splits a pool's slaves into anti-affinity groups. An empty pool has one empty group. */
export function serverGroups<Slave>(slaves: readonly Slave[]): Slave[][] {
  const groups = Math.max(1, Math.ceil(slaves.length / groupSize));
  return Array.from({ length: groups }, (_, i) => slaves.slice(i * groupSize, (i + 1) * groupSize));
}

export function openStackFacts(settings: Partial<OpenStackSettings> = {}): CloudFacts {
  const staysInZone = settings.crossZoneAttach === false;
  return {
    plugin: { name: "openstack", version: settings.pluginVersion ?? pluginVersions[0] },
    previewsFirst: true,
    machineType: "openstack:compute/instance:Instance",
    slaveOffers: {},
    zones: settings.zones ?? [],
    bootLog: (stack, hostname) => `openstack console log show drover-${stack}-${hostname}`,
    volumes: {
      backend: "cinder",
      options: [
        ...comingDisks,
        // The driver rescans SCSI disks there to notice that they have grown.
        "--volume=/sys/devices:/sys/devices",
        // Unlike --volume, --mount fails on a missing directory, so the unit restarts until the credential has arrived.
        `--mount=type=bind,src=${loginFolder},dst=${loginFolder},readonly`,
      ],
      defaultType: () => settings.volumeType,
      staysInZone,
      snapshotsPreventDeletion: true,
      // Cinder's default zone may have no slave.
      problem: ({ zone = staysInZone ? "" : undefined, ...volume }) =>
        zoneProblem({ ...volume, zone }, volumeZones(settings)),
    },
  };
}
