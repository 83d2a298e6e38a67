import type * as z from "zod";
import { isFields, type Path } from "./problem";

type Issue = z.core.$ZodIssue;

const typeNames: Record<string, string> = {
  number: "a number",
  int: "a whole number",
  string: "a string",
  boolean: "true or false",
  array: "a list",
  tuple: "a list",
  object: "an object",
  record: "an object",
};

const idRule = "may contain only lower-case letters, digits, inner hyphens and dots, with / between groups";

/** A validation issue in plain words, with the allowed values and the value that was given. */
export function explainIssue(issue: Issue, root: unknown): { path: Path; message: string }[] {
  const path = issue.path as Path;
  if (issue.code === "invalid_union" && !issue.message.startsWith("must")) {
    const branches = issue.errors.map((branch) =>
      branch.map((inner) => ({ ...inner, path: [...path, ...inner.path] })),
    );
    // A branch that got past the type check describes the problem best.
    const deeper = branches.findLast((branch) => branch.some((inner) => inner.path.length > path.length));
    if (deeper) return deeper.flatMap((inner) => explainIssue(inner as Issue, root));
  }
  const value = path.reduce<unknown>((parent, key) => Object(parent)[key], root);
  if (value === undefined) return [{ path, message: "is required" }];
  const rule = ruleOf(issue, value);
  return [{ path, message: `${rule}${isFields(value) ? "" : ` (got ${shown(value)})`}${hint(issue, value)}` }];
}

function ruleOf(issue: Issue, value: unknown): string {
  if (issue.message === "error.pattern") return idRule;
  // The schema has its own words.
  if (issue.message.startsWith("must")) return issue.message;
  switch (issue.code) {
    case "invalid_type":
      return `must be ${typeNames[issue.expected] ?? issue.expected}`;
    case "invalid_value":
      return `must be ${issue.values.length > 1 ? "one of " : ""}${issue.values.join(", ")}`;
    case "invalid_union":
      return issue.errors.flatMap(([first]) => (first ? ruleOf(first, value) : [])).join(", or ");
    case "invalid_key":
      return issue.issues[0]?.code === "invalid_format"
        ? "is not a valid name. Use letters, digits and _, and do not start with a digit"
        : "is not a valid name";
    case "too_small":
      if (typeof value === "number") return `must be at least ${issue.minimum}`;
      return issue.minimum === 1 ? "must not be empty" : `must have at least ${issue.minimum} items`;
    case "too_big":
      if (typeof value === "number") return `must be at most ${issue.maximum}`;
      return `must have at most ${issue.maximum} ${typeof value === "string" ? "characters" : "items"}`;
    default:
      return issue.message;
  }
}

function hint({ path, message }: Issue, value: unknown): string {
  if (typeof value !== "string") return "";
  if (message === "error.pattern") return `. Try ${shown(value.trim().toLowerCase().replace(/[_ ]/g, "-"))}`;
  const [, millicores] = (path.at(-1) === "cpus" && /^(\d+)m$/.exec(value)) || [];
  if (millicores) return `. The unit is cores: write ${Number(millicores) / 1000}`;
  if (/Seconds$|^maxCompletionTime$/.test(String(path.at(-1)))) return ". The unit is seconds";
  if (!["mem", "disk", "size"].includes(String(path.at(-1)))) return "";
  const [, amount, unit] = /^(\d+(?:\.\d+)?) ?([mg])i?b?$/i.exec(value) ?? [];
  return `. The unit is MB${unit ? `: write ${Number(amount) * (/g/i.test(unit) ? 1024 : 1)}` : ""}`;
}

function shown(value: unknown): string {
  const text = typeof value === "number" ? String(value) : JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

const newApp = "Deploy it under another id and copy the data, or remove the app and its volumes first";

/**
 * Marathon and Chronos keep upstream's messages for API clients. Those name the server's flags, its classes and regular
 * expressions, or lack the remedy.
 */
const rewordings: readonly [RegExp, string][] = [
  [/Feature gpu_resources is not enabled.*/, "GPUs are not supported, because no slave offers any. Remove gpus"],
  [/Feature (\w+) is not enabled.*/, "the Marathon of this cluster does not support $1"],
  [/use of secret-references .*/, "the Marathon of this cluster does not support secrets"],
  [/pullConfig is not supported.*/, "is not supported. Set the login in drover:registryLogins"],
  [/from this cluster's POST \/v2\/secrets/, "from this cluster. Create one with `drover secrets seal`"],
  [/must fully match regular expression .*|error\.pattern/, idRule],
  [/: raise --local_port_max/, ". Remove apps or their ports, or give this one a servicePort"],
  [/ using force=true parameter\. You can increase .*/, ", or wait until they have finished"],
  [
    /Resident apps cannot have the role \*/,
    'an app with a persistent volume needs a role. Put it in a top-level group and use the name of that, as in "id": "/db/main", "role": "db"',
  ],
  [/Persistent volumes can not be changed!/, `persistent volumes cannot be changed. ${newApp}`],
  [
    /Resident Tasks may not change .*/,
    `an app with a persistent volume cannot change its resources or ports. ${newApp}`,
  ],
  [
    /value must not contain "\/"/,
    "must be a plain name, such as data. Mount it with a second volume that has this name as its hostPath",
  ],
  [/AppDefinition must either contain .*/, "needs cmd, args or an image, and cannot have both cmd and args"],
  [/AppDefinition can contain at most one Mesos health check/, "only one health check can have a MESOS_ protocol"],
  [/Health check port indices must .*/, "portIndex is not the index of one of the app's ports. The first is 0"],
  [
    /No port definition reference for portName (.*)/,
    "no port is named $1. Give a port a name, and use that as portName",
  ],
  [/contained in the container endpoints/, "must name one of this container's endpoints"],
  [/Only one of http, tcp, or command may be specified/, "needs exactly one of http, tcp and exec"],
  [
    /Network name must be specified .*/,
    "mode container needs the name of a Docker network. Did you mean container/bridge?",
  ],
  [/is not possible with the Docker containerizer/, 'needs the container "type": "MESOS"'],
  [/ with the Mesos containerizer$/, " with the container type MESOS"],
  [/GPU resources only work with the Mesos containerizer: /, "GPUs do not work with an image: "],
  [/ when using the Docker container engine/, " with an image"],
  [/illegal constraint specification/, "must start with the name of an attribute"],
  [/IS only supports Mesos text .*/, "the value of IS may contain only letters, digits and _ / . -. Use LIKE"],
  [/Tried to add both uri .*/, "cannot have both uris and fetch"],
  [/(^|: )(not defined|error\.path\.missing)$/, "$1is required"],
  [/does not equal RW/, "must be RW"],
  [/(java|com\.fasterxml)\.[\w.]+: |requirement failed: /g, ""],
];

/** An error of Marathon or Chronos in the terms of the user's file. */
export function plainMessage(message: string): string {
  return rewordings.reduce((text, [pattern, plain]) => text.replace(pattern, plain), message);
}
