import { fileSystems, maxSizeGb, maxVolumeName, volumeNamePattern } from "@drover/lib/block-volume";
import * as z from "zod";
import { plainWord } from "../patterns";
import { wholeSeconds } from "./values";

const quotaGb = z.number().min(0.01, "at least 0.01 GB").max(1_000_000, "at most 1000000 GB");

const volumeFolder = z
  .string()
  .max(255, "at most 255 characters")
  .regex(/^(\/[A-Za-z0-9_-][A-Za-z0-9._-]*)+$/, "a path from the volume's root, for instance /apache2/srv");

const volumeName = z
  .string()
  .max(maxVolumeName, `at most ${maxVolumeName} characters`)
  .regex(volumeNamePattern, "lower-case letters, digits, dashes, underscores and single inner dots");

const blockVolume = z.strictObject({
  /** Size. It can grow, but not shrink. */
  sizeGb: z.int("a whole number of GB").min(1, "at least 1 GB").max(maxSizeGb, `at most ${maxSizeGb} GB`),
  /** File system, created at the first mount. It cannot change. */
  fs: z.enum(fileSystems).default("ext4"),
  /** The cloud's volume type. It cannot change. */
  type: plainWord.optional(),
  /** Availability zone. It cannot change. Default: all zones on Azure, otherwise the cloud's choice. */
  zone: plainWord.optional(),
  /**
   * Refuse to delete the volume, and retain it when the stack is destroyed. On Azure and Docker, volumes that tasks created
   * are then retained too. Default: true in production.
   */
  protect: z.boolean("true or false").optional(),
});

/** Settings for block volumes and the shared volume. */
export const storageSettings = {
  /** The block volume driver. */
  volumes: z
    .strictObject({
      /** Lease timeout: how long an unresponsive slave keeps a volume. It must outlast a ZooKeeper election. */
      graceSeconds: wholeSeconds
        .min(4, "at least 4, the shortest session that ZooKeeper grants")
        .max(40, "at most 40, the longest session that ZooKeeper grants")
        .default(18),
      /** Size of a volume that a task creates without one. */
      defaultSizeGb: z.int("a whole number of GB").min(1, "at least 1 GB").max(32_767, "at most 32767 GB").default(16),
    })
    .prefault({}),

  /** Block volumes that Pulumi manages, by name. */
  blockVolumes: z.record(volumeName, blockVolume).default({}),

  /** The GlusterFS volume at `/mnt/gv0` on every slave. */
  sharedVolume: z
    .strictObject({
      /** Create the volume. */
      enabled: z.boolean().default(true),
      /** Quota for the whole volume. Default: none. */
      sizeGb: quotaGb.optional(),
      /**
       * Space left free on each data disk for ZooKeeper and the masters. Default: 5% of the disk, from 1 to 10
       * GB; 2 GB on Docker.
       */
      reserveGb: quotaGb.optional(),
      /** Quotas for folders, by path from the volume's root. Missing folders are created. */
      quotasGb: z.record(volumeFolder, quotaGb).default({}),
      /**
       * Folders that slaves cache, by path from the volume's root. They are faster, but a lock there does not make another
       * slave's writes visible. Keep `/docker`, the registry's folder, in the list.
       */
      cachedFolders: z.array(volumeFolder).default(["/docker"]),
      /** Use mutual TLS. It cannot change after the first `up`. Default: as `internalAuth`. */
      tls: z.boolean().optional(),
    })
    .prefault({}),
};
