import * as z from "zod";
import { maxCoreId } from "../addresses";
import { invalidSetting } from "../invalid-setting";
import { label, plainWord } from "../patterns";
import { port, wholeSeconds } from "./values";

const machineCount = z.int("a whole number").min(0, "0 or more").max(100_000, "at most 100000");

const size = plainWord.optional();

const diskGb = z.int("a whole number of GB").min(10, "at least 10 GB").max(32_767, "at most 32767 GB");

const attributes = z.record(plainWord, plainWord).default({});

const coreMachine = z.strictObject({
  /** ZooKeeper's server id, which also determines the address. Never change or reuse one. */
  id: z.int("a whole number").min(1, `1 to ${maxCoreId}`).max(maxCoreId, `1 to ${maxCoreId}`),
  /** Availability zone or rack. Default: by id. */
  zone: plainWord.optional(),
});

const offered = {
  /** CPUs offered to Mesos. Default: detected; 4 on Docker. */
  cpus: z.number().min(0.1, "at least 0.1").max(256, "at most 256").optional(),
  /** Memory offered to Mesos. Default: detected; 2048 on Docker. */
  memoryMb: z.int("a whole number of MB").min(64, "at least 64 MB").optional(),
  /** Disk space offered to Mesos. Default: set by the cloud. */
  diskMb: z.int("a whole number of MB").min(64, "at least 64 MB").optional(),
  /** Host ports that apps may request by number, in addition to 31000 to 32000. */
  ports: z.array(port).default([]),
};

/** The memory that an agent leaves out of the offer that it detects. */
const agentReserveMb = 1024;

/**
 * A larger reserve would make the detected offer more than all tasks may use. Drover cannot lower the offer itself,
 * because it does not know the machines' memory.
 */
export function reserveProblems(
  { enabled, reservedMemoryMb }: { enabled?: boolean; reservedMemoryMb: number },
  offeredMb: number | undefined,
): string[] {
  if (enabled === false || reservedMemoryMb <= agentReserveMb || offeredMb !== undefined) return [];
  const allowed = `it must be at most ${agentReserveMb}, unless you set drover:slave.memoryMb to a slave's memory minus this reserve`;
  return [invalidSetting("taskLimits.reservedMemoryMb", reservedMemoryMb, allowed)];
}

const pool = z.strictObject({
  /** Number of slaves. The pool `slave` uses `slaves` instead. */
  number: machineCount.optional(),
  /** Number of the pool's first slave, from which names and addresses are counted. Never change it. */
  first: z.int("a whole number").min(0, "0 or more").default(0),
  /** The cloud's machine size. Default: `machines.slave.size`. */
  size,
  /** Zones that the slaves are spread over. Default: all. */
  zones: z.array(plainWord).min(1, "at least one zone").optional(),
  /** Mesos attributes, for constraints. */
  attributes,
  /** Use spot machines, which the cloud can evict at any time (Azure). */
  spot: z.boolean("true or false").default(false),
});

/** Settings for core machines and slaves. */
export const machineSettings = {
  /** Number of slaves in the default pool, `slave`. */
  slaves: machineCount.default(2),

  /** Slave pools by name. */
  pools: z.record(label, pool).default({}),

  /** Resources and attributes of every slave. */
  slave: z
    .strictObject({
      ...offered,
      /** Mesos attributes, for constraints. */
      attributes,
    })
    .prefault({}),

  /** [Limits](apps.md#limits) on what tasks use. */
  taskLimits: z
    .strictObject({
      /** Enforce them. Default: on, unless release 0.2.0 or earlier created the cluster. */
      enabled: z.boolean("true or false").optional(),
      /** Processes and threads that one task may have. */
      processes: z.int("a whole number").min(16, "at least 16").max(4_194_304, "at most 4194304").default(4096),
      /** Memory that all tasks together must leave to a slave's own services, up to half of the slave's. Above 1024, it needs `slave.memoryMb`. */
      reservedMemoryMb: z
        .int("a whole number of MB")
        .min(256, "at least 256 MB")
        .max(1_048_576, "at most 1048576 MB")
        .default(agentReserveMb),
    })
    .prefault({}),

  /** Core machines by name: 1, 3 or 5. Default: `ops100`, `ops110` and `ops120`. */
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

  /** Racks or rooms to spread machines over. A cloud's availability zones are in its own section. */
  zones: z
    .array(plainWord)
    .refine((zones) => new Set(zones).size === zones.length, { message: "different names" })
    .default([]),

  /** Virtual machines (Azure, OpenStack). */
  machines: z
    .strictObject({
      /** Core machines. */
      core: z
        .strictObject({
          /** Machine size, such as `Standard_D4s_v5` or `m1.large`. */
          size,
          /** Size of the data disk, which outlives the machine. */
          diskGb: diskGb.default(128),
        })
        .prefault({}),
      /** Slaves. */
      slave: z
        .strictObject({
          /** Machine size. */
          size,
          /** Disk size. */
          diskGb: diskGb.default(64),
        })
        .prefault({}),
      /** The SSH bastion. */
      bastion: z
        .strictObject({
          /** Machine size. */
          size,
        })
        .prefault({}),
    })
    .prefault({}),

  /** Tags for every cloud resource, in addition to the environment's name. */
  tags: z.record(plainWord, plainWord).default({}),

  /** Time after which an unresponsive slave is considered lost, and its tasks start elsewhere. */
  slaveTimeoutSeconds: wholeSeconds.min(5, "at least 5").max(600, "at most 600").default(75),

  /** Time that a drain waits for tasks to move or finish before it kills them. */
  drainTimeoutSeconds: wholeSeconds.min(0, "0 or more").max(86_400, "at most 86400, a day").default(120),

  /** Number of slaves that an update changes or replaces at once. */
  maxUnavailable: z.int("a whole number").min(1, "at least 1").default(1),
};
