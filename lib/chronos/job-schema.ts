import * as z from "zod";
import type { Confinement } from "../framework/confinement";
import { patternProblem } from "../framework/matches-whole";

/** As lenient as upstream: numbers and booleans may be strings, and strings may be numbers. */
const text = z.union([z.string(), z.number().transform(String), z.boolean().transform(String)], "must be a string");
const number = z
  .union(
    [
      z.number(),
      z
        .string()
        .regex(/^-?\d+(\.\d+)?$/)
        .transform(Number),
    ],
    "must be a number",
  )
  .refine(Number.isFinite, "must be a number");
const count = number
  .transform(Math.trunc)
  .refine((value) => Number.isSafeInteger(value) && value >= 0, "must be a non-negative integer");
const flag = z.union(
  [
    z.boolean(),
    z.enum(["true", "false"]).transform((word) => word === "true"),
    z.literal([0, 1]).transform((digit) => digit === 1),
  ],
  "must be true or false",
);
const upper = <const Words extends readonly [string, ...string[]]>(words: Words) =>
  text.transform((word) => word.toUpperCase()).pipe(z.enum(words, `must be one of ${words.join(", ")}`));
/** An ISO 8601 timestamp, or empty. */
const instant = text.refine((value) => value === "" || !Number.isNaN(Date.parse(value)), "must be a time in ISO 8601");
const port = number.refine(
  (value) => Number.isInteger(value) && value >= 0 && value <= 65_535,
  "must be a port from 0 to 65535",
);
const list = <Item extends z.ZodType>(item: Item) => z.array(item, "must be a list");
const object = <Shape extends z.ZodRawShape>(shape: Shape, example: string) =>
  z.object(shape, `must be an object such as ${example}`);
const keyValue = object({ key: text, value: text }, '{"key": "a", "value": "b"}');

const fetch = object(
  {
    uri: text,
    executable: flag.default(false),
    cache: flag.default(false),
    extract: flag.default(true),
    output_file: text.default(""),
  },
  '{"uri": "https://example.org/a.tgz"}',
);

const volume = object(
  {
    containerPath: text,
    hostPath: text.optional(),
    mode: upper(["RO", "RW"]).optional(),
    external: z.object({ name: text, provider: text, options: list(keyValue).default([]) }).optional(),
  },
  '{"containerPath": "/data", "hostPath": "/mnt/gv0/data"}',
);

const networkInfo = object(
  {
    name: text,
    protocol: z.enum(["IPv4", "IPv6"], "must be IPv4 or IPv6").optional(),
    labels: list(keyValue).default([]),
    portMappings: list(z.object({ hostPort: port, containerPort: port, protocol: text.optional() })).default([]),
  },
  '{"name": "backend"}',
);

const container = object(
  {
    type: upper(["DOCKER", "MESOS"]).default("DOCKER"),
    image: text,
    network: upper(["BRIDGE", "HOST", "USER"]).default("HOST"),
    networkName: text.optional(),
    networkInfos: list(networkInfo).default([]),
    volumes: list(volume).default([]),
    forcePullImage: flag.default(false),
    parameters: list(keyValue).default([]),
  },
  '{"image": "debian"}',
);

const constraint = z
  .tuple([text, upper(["EQUALS", "LIKE", "UNLIKE"]), text], "must be [attribute, operator, value]")
  .refine(
    ([, operator, value]) => operator === "EQUALS" || !patternProblem(value),
    "its value is not a valid regular expression",
  );

/** Defaults that come from the server's flags. */
export interface JobDefaults {
  cpus: number;
  mem: number;
  disk: number;
  user: string;
  confinement?: Confinement;
}

/** Those of a server without such flags, with which clients validate and compare jobs. */
export const jobDefaults: JobDefaults = { cpus: 0.1, mem: 128, disk: 256, user: "root" };

/** A posted definition. Unknown fields are dropped, as upstream does. */
export function jobSchema(defaults: JobDefaults) {
  const amount = (initial: number) =>
    number
      .refine((value) => value >= 0, "must be 0 or more")
      .default(0)
      .transform((value) => (value === 0 ? initial : value));
  return z.object({
    name: text,
    command: text.default(""),
    shell: flag.default(true),
    arguments: list(text).default([]),
    executor: text.default(""),
    executorFlags: text.default(""),
    taskInfoData: text.default(""),
    retries: count.default(2),
    owner: text.default(""),
    ownerName: text.default(""),
    description: text.default(""),
    async: flag.default(false),
    successCount: count.default(0),
    errorCount: count.default(0),
    errorsSinceLastSuccess: count.default(0),
    lastSuccess: instant.default(""),
    lastError: instant.default(""),
    cpus: amount(defaults.cpus),
    mem: amount(defaults.mem),
    disk: amount(defaults.disk),
    gpus: number.refine((value) => value === 0, "GPUs are not supported by this Chronos").optional(),
    disabled: flag.default(false),
    softError: flag.default(false),
    concurrent: flag.default(false),
    highPriority: flag.default(false),
    dataProcessingJobType: flag.default(false),
    maxCompletionTime: count.default(0),
    runAsUser: text.default(defaults.user),
    fetch: list(fetch).default([]),
    uris: list(text).default([]),
    environmentVariables: list(object({ name: text, value: text }, '{"name": "A", "value": "b"}')).default([]),
    constraints: list(constraint).default([]),
    container: container.optional(),
    schedule: text.optional(),
    scheduleTimeZone: text.default(""),
    parents: list(text).optional(),
  });
}

export type PostedJob = z.output<ReturnType<typeof jobSchema>>;
