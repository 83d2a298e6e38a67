import { distance, nearest } from "@drover/lib/nearest";
import { cloudFacts, cloudNames } from "../clouds";
import { configuration } from "../schema";
import type { Path } from "./edit";

/** What Pulumi reads at the top level of a stack file. It ignores every other key, and erases it when it saves the file. */
export const topLevelKeys = ["config", "encryptionsalt", "encryptedkey", "secretsprovider", "environment"];

const cloudPlugins = cloudNames.flatMap((cloud) => cloudFacts({ cloud }).plugin?.name ?? []);

/** The namespaces that this program uses. Others are allowed unless they look like a misspelling. */
const namespaces = ["drover", "pulumi", "docker", ...cloudPlugins];

/** Real keys of other packages that share their name with one of Drover's settings. */
const namesakes = ["pulumi:tags", ...cloudPlugins.map((plugin) => `${plugin}:cloud`)];

const isSetting = (name: string) => Object.hasOwn(configuration.shape, name);

/** Shows invisible characters, which make a key look right. */
function shown(key: string): string {
  return key.replace(/[^ -~]/gu, (character) => `\\u${character.codePointAt(0)?.toString(16).padStart(4, "0")}`);
}

/** Explains a key that Pulumi would ignore at the top level. */
export function topLevelProblem(key: string): string | undefined {
  if (topLevelKeys.includes(key)) return undefined;
  const meant = key.includes(":") || isSetting(key) ? undefined : nearest(key, topLevelKeys);
  return meant
    ? `unknown top-level key ${shown(key)}; did you mean ${meant}?`
    : `${shown(key)} is outside config:, where Pulumi ignores it; indent it and its values under config:`;
}

/** A key below `config:` as Pulumi passes it on. `slaves` and `drover:config:slaves` both mean `drover:slaves`. */
export function fullKey(key: string): string {
  return key.includes(":") ? key.replace(/^([^:]+):config:([^:]+)$/, "$1:$2") : `drover:${key}`;
}

/** A setting: its top-level key, without `drover:`, and the keys and indexes below it. */
export type Key = readonly [string, ...Path];

const segment = /^(?:\.([^.[\]"\s]+)|\[(\d{1,6})\]|\.?\["([^"]+)"\])/;

/** Parses a key as `pulumi config --path` does: `backup.keep.daily`, `oidc.admins[0]` or `tags["a.b"]`. */
export function parseKey(text: string): Key | undefined {
  const [first] = /^[\w-]+(:[\w-]+)*/.exec(text) ?? [];
  if (!first) return undefined;
  const below: (string | number)[] = [];
  for (let rest = text.slice(first.length); rest !== ""; ) {
    const [whole, name, index, quoted] = segment.exec(rest) ?? [];
    if (!whole) return undefined;
    below.push(name ?? quoted ?? Number(index));
    rest = rest.slice(whole.length);
  }
  return [fullKey(first).replace(/^drover:/, ""), ...below];
}

/** The inverse of {@link parseKey}, with the namespace. */
export function formatKey([first, ...below]: Key): string {
  const parts = below.map((key) =>
    typeof key === "number" ? `[${key}]` : /[.[\]\s]/.test(key) ? `["${key}"]` : `.${key}`,
  );
  return fullKey(first) + parts.join("");
}

/**
 * Explains a full key whose namespace is probably a slip, so that its setting would fall back to the default.
 * @param keys all full keys of the file
 */
export function namespaceProblem(key: string, keys: ReadonlySet<string>): string | undefined {
  const [namespace = "", name = "", ...rest] = key.split(":");
  if (name === "" || rest.length > 0)
    return `${shown(key)} is not a key; write <namespace>:<name>, as in drover:slaves`;
  if (namespace === "drover" || namesakes.includes(key)) return undefined;
  const meant = namespaces.includes(namespace)
    ? undefined
    : namespaces.find((known) => distance(namespace.toLowerCase(), known) <= 2);
  if (meant) return `${shown(key)} has an unknown namespace; did you mean ${meant}:${name}?`;
  if (!/^[A-Za-z][\w.-]*$/.test(namespace)) return `${shown(key)} has no valid namespace; did you mean drover:${name}?`;
  if (isSetting(name) && !keys.has(`drover:${name}`)) {
    return `Drover does not read ${key}; write drover:${name}, or set both if ${key} belongs to another package`;
  }
  return undefined;
}
