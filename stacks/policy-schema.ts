import * as z from "zod";
import { dataNameForms, isDataName } from "./delete-data";

/** The rules of the policy pack in policy/, by name. */
export const ruleNames = [
  "core-quorum",
  "core-zones",
  "open-ports",
  "public-addresses",
  "slave-addresses",
  "password-login",
  "encrypted-disks",
  "container-limits",
  "container-restart",
  "container-logs",
  "docker-socket",
  "privileged",
  "confined",
  "pinned-images",
  "clear-secrets",
  "user-data-secrets",
  "least-roles",
  "protected-data",
  "tags",
  "names",
  "slave-count",
  "removals",
  "replaced-data",
  "budget",
  "backups",
  "alerts",
] as const;

const name = z.string().regex(/^[A-Za-z0-9._-]{1,64}$/, "letters, digits, dots, dashes and underscores");

/** The levels and parameters of the policy pack's rules. */
export const policy = z
  .strictObject({
    /** Preview with the policy pack before `drover up` changes anything. Default: true except on Docker. */
    previewFirst: z.boolean("true or false").optional(),
    /** Overrides of the rules' levels. `mandatory` stops the update, and `advisory` warns. */
    levels: z.partialRecord(z.enum(ruleNames), z.enum(["advisory", "mandatory", "disabled"])).default({}),
    /** Largest permitted number of slaves. */
    maximumSlaves: z.int("a whole number").min(1, "at least 1").max(10_000, "at most 10000").default(100),
    /** Largest share of the slaves that one update may remove. */
    maximumRemovedShare: z.number().min(0, "0 to 1").max(1, "0 to 1").default(0.5),
    /**
     * Deprecated: use `deleteData` and `maximumRemovedShare`. Permits removing more slaves, and deleting any data except apps
     * and the shared volume.
     */
    confirmRemoval: z.boolean().default(false),
    /**
     * Data that an update may delete, such as `volume:postgis`, `app:/db` or `slave:slave-001`. `drover up
     * --delete-data <name>` adds a name for one run.
     */
    deleteData: z.array(z.string().refine((text): boolean => isDataName(text), dataNameForms)).default([]),
    /** Limit for the estimated cost, in US dollars a month. Default: none. */
    monthlyBudget: z.number().min(1, "at least 1").optional(),
    /** US dollars a month by billed item, such as a machine size. Overrides the built-in estimates. */
    prices: z.record(z.string().min(1), z.number().min(0, "0 or more")).default({}),
    /** Ports that may be open to the internet. */
    openPorts: z.array(z.int("a whole number").min(1, "1 to 65535").max(65535, "1 to 65535")).default([80, 443]),
    /** Containers that may use the machine's Docker socket. */
    dockerSocket: z.array(name).default(["mesos-agent"]),
    /** Containers that may be privileged. */
    privileged: z.array(name).default([]),
    /** Containers that may run as root. */
    root: z.array(name).default(["bind", "kea", "haproxy", "edge", "volumes", "backup"]),
    /** Images that production may reference by tag instead of digest. */
    imagesByTag: z.array(z.string().min(1)).default([]),
    /** Permit a credential without access rules on slaves, which has all of its creator's rights. */
    credentialWithoutRules: z.boolean("true or false").default(false),
    /** Cinder volume types that encrypt their data. */
    encryptedVolumeTypes: z.array(name).default([]),
  })
  .prefault({});
