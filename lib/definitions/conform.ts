import type * as z from "zod";
import { nearest } from "../nearest";
import type { Kind } from "./exported";
import { type Fields, fieldName, isEmpty, isFields, noBreakSpace, type Path } from "./problem";

type Schema = z.core.$ZodType;
type SchemaDefinition = z.core.$ZodTypes["_zod"]["def"];

export interface ConformContext {
  kind: Kind;
  /** Whether the definition is an API response. */
  isExport: boolean;
  spellingOf(path: Path): string | undefined;
  warn(path: Path, message: string): void;
}

/** Names from other tools that are too far from the right one for an edit distance. */
const synonyms = new Map(
  Object.entries({
    memory: ["mem"],
    replicas: ["instances"],
    count: ["instances"],
    command: ["cmd"],
    cmd: ["command"],
    args: ["arguments"],
    arguments: ["args"],
    environment: ["env", "environmentVariables"],
    environmentVariables: ["env", "environment"],
    env: ["environment", "environmentVariables"],
    name: ["id"],
    id: ["name"],
    cron: ["schedule"],
    timezone: ["scheduleTimeZone"],
    user: ["runAsUser"],
    timeout: ["maxCompletionTime", "timeoutSeconds"],
    interval: ["intervalSeconds"],
  }),
);

/** What to write instead of a field that is in the wrong place, or that only other tools have. */
const remedies = new Map(
  Object.entries({
    "app image": "Write container.docker.image",
    "app volumes": "Write container.volumes",
    "app portMappings": "Write container.portMappings",
    "app container.image": "Write container.docker.image",
    "app container.network": "Write networks next to container",
    "app container.networks": "Write networks next to container",
    "app container.parameters": "Write container.docker.parameters",
    "app container.docker.volumes": "Write container.volumes",
    "app container.docker.credential": "Set the login in drover:registryLogins",
    "job image": "Write container.image",
    "job volumes": "Write container.volumes",
    "job container.docker": "A job's container has the image itself: write container.image",
  }),
);

/** API responses of earlier Marathon releases have null for these, and leaving them out selects no default. */
const nullInExports = new Set([
  ...["port", "portIndex", "hostPort", "size", "maxSize", "network", "tty"],
  ...["taskKillGracePeriodSeconds", "delaySeconds", "ignoreHttp1xx", "ipProtocol"],
]);

const flags = new Map(Object.entries({ true: true, yes: true, on: true, false: false, no: false, off: false }));

/** The schema that describes the input, without optional, default, lazy and transforming wrappers. */
function unwrap(schema: Schema): SchemaDefinition {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ("innerType" in def) return unwrap(def.innerType);
  if (def.type === "lazy") return unwrap(def.getter());
  if (def.type === "pipe") return unwrap(def.in._zod.def.type === "transform" ? def.out : def.in);
  return def;
}

/**
 * Converts scalars to the type that the schema expects, where that is unambiguous: `8080` to a string, `"2"` to a number.
 * Drops nulls, as the APIs do. Unknown fields are reported and kept. Invalid values are left for validation.
 */
export function conform(schema: Schema, value: unknown, path: Path, context: ConformContext): unknown {
  const def = unwrap(schema);
  const child = (inner: Schema | undefined, each: unknown, key: string | number): unknown =>
    inner ? conform(inner, each, [...path, key], context) : each;
  switch (def.type) {
    case "object":
    case "record": {
      if (!isFields(value)) return value;
      for (const key of Object.keys(value).filter((name) => value[name] === null)) {
        // In a map such as `env`, the key is the user's data, and YAML makes `FOO:` look like an empty string.
        if (def.type === "record") context.warn([...path, key], 'has no value, ignored. Write "" for an empty string');
        else if (Object.hasOwn(def.shape, key) && selectsDefault(key, def.shape[key], value, context)) {
          context.warn([...path, key], "has no value, so the default is used. Give it one, or remove the field");
        }
      }
      const given = Object.entries(value).filter(([, each]) => each !== null);
      const entries = given.map(([key, each]) => {
        if (def.type === "record") return [key, child(def.valueType, each, key)];
        if (Object.hasOwn(def.shape, key)) return [key, child(def.shape[key], each, key)];
        reportUnknown([...path, key], each, Object.keys(def.shape), context);
        return [key, each];
      });
      return Object.fromEntries(entries);
    }
    case "array":
    case "tuple":
      if (!Array.isArray(value)) return value;
      return value.map((each, index) => child(def.type === "array" ? def.element : def.items[index], each, index));
    case "union": {
      const isObject = (option: Schema): boolean => unwrap(option).type === "object";
      if (isFields(value)) {
        const fits = (option: Schema): boolean => {
          const inner = unwrap(option);
          return inner.type === "object" && Object.keys(inner.shape).some((key) => key in value);
        };
        const option = def.options.find(fits) ?? def.options.find(isObject);
        return option ? conform(option, value, path, context) : value;
      }
      const option = def.options.find((each) => ["string", "number", "boolean"].includes(unwrap(each).type));
      return option ? conform(option, value, path, context) : value;
    }
    case "string":
      return ["number", "boolean"].includes(typeof value) ? (context.spellingOf(path) ?? String(value)) : value;
    case "number":
      return typeof value === "string" && isPlainNumber(value.trim()) ? Number(value) : value;
    case "boolean":
      return typeof value === "string" ? (flags.get(value.trim().toLowerCase()) ?? value) : value;
    case "enum":
      return typeof value === "string" ? value.trim() : value;
    default:
      return value;
  }
}

/** Whether a null probably stands for a missing value, such as a template's, that a default would hide. */
function selectsDefault(
  key: string,
  schema: Schema | undefined,
  fields: Fields,
  { isExport }: ConformContext,
): boolean {
  // Without them, an image runs its default command.
  if (key === "cmd" || key === "command") return !isExport && !fields.args && !fields.protocol;
  return isSetting(schema) && !nullInExports.has(key);
}

/** Whether a field holds a number, a switch or a choice. Without a text, list or object, there just is none. */
function isSetting(schema: Schema | undefined): boolean {
  const def = schema && unwrap(schema);
  if (def?.type === "union") return isSetting(def.options[0]);
  return ["number", "boolean", "enum", "literal"].includes(def?.type ?? "");
}

/** `"1.024"` is not plain: it is a thousand and twenty-four in much of the world. */
function isPlainNumber(text: string): boolean {
  return /^[+-]?(\d+(\.\d+)?|\.\d+)(e[+-]?\d+)?$/i.test(text) && !/^[1-9]\d{0,2}\.\d{3}$/.test(text);
}

/** Editors and YAML anchors use these fields by convention. */
export function isExtension(name: string): boolean {
  return name === "$schema" || name.startsWith("x-");
}

function reportUnknown(path: Path, value: unknown, known: readonly string[], { kind, warn }: ConformContext): void {
  const name = String(path.at(-1)).trim().slice(0, 64);
  if (isExtension(name)) return;
  const alias = synonyms.get(nearest(name, [...synonyms.keys()]) ?? "")?.find((each) => known.includes(each));
  const meant = synonyms.get(name)?.find((each) => known.includes(each)) ?? nearest(name, known) ?? alias;
  // Exports of other Marathon releases contain fields that are empty and have no effect.
  if (isEmpty(value)) return;
  const remedy = String(path.at(-1)).includes("\u00a0")
    ? `Its name has ${noBreakSpace}`
    : (remedies.get(`${kind} ${fieldName(path)}`) ?? (meant && `Did you mean ${meant}?`));
  warn(path, remedy ? `unknown field, ignored. ${remedy}` : "unknown field, ignored");
}
