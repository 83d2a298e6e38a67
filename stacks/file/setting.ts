import { isDeepStrictEqual } from "node:util";
import { stackFile } from "../configuration-error";
import { decoded } from "../environment";
import { schemaAt } from "../schema";
import { deleteIn, getIn, isRecord, type Path, setIn, valueIn } from "./edit";
import { formatKey, fullKey, type Key } from "./keys";

// Reads and changes one setting in the text of an environment file, however it is spelled there.

/** Whether a value of the file is an encrypted one. */
export const isEncrypted = (value: unknown): value is { secure: string } =>
  isRecord(value) && Object.keys(value).length === 1 && typeof value.secure === "string";

/** Where a setting is in the file, whose top-level keys can have several spellings. */
function pathIn(text: string, [first, ...below]: Key): Path {
  const written = Object.keys(Object(getIn(text, ["config"]))).find((key) => fullKey(key) === fullKey(first));
  return ["config", written ?? fullKey(first), ...below];
}

/** `pulumi config set` without `--path` stores a map or a list as JSON text. */
export function structured(value: unknown): unknown {
  const parsed = typeof value === "string" ? decoded(value) : undefined;
  return typeof parsed === "object" && parsed !== null ? parsed : value;
}

/** A setting as the file has it, with `{ secure }` for each secret. */
export function writtenSetting(text: string, [first, ...below]: Key): unknown {
  return valueIn(structured(getIn(text, pathIn(text, [first]))), below);
}

/** Replaces each secret within a value. */
export function mapSecrets(value: unknown, change: (ciphertext: string) => string): unknown {
  if (isEncrypted(value)) return change(value.secure);
  if (Array.isArray(value)) return value.map((item) => mapSecrets(item, change));
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapSecrets(item, change)]));
}

/** An environment file's text with one setting changed, or removed if the value is undefined. It is not validated. */
export function withSetting(stack: string, text: string, key: Key, value: unknown): string {
  const [first, ...below] = key;
  if (value === undefined && writtenSetting(text, key) === undefined && !isEncrypted(writtenSetting(text, [first]))) {
    return text;
  }
  try {
    const parents = below.map((_, depth): Key => [first, ...below.slice(0, depth)]);
    const whole = parents.find((parent) => isEncrypted(writtenSetting(text, parent)));
    if (whole) throw new Error(`${formatKey(whole)} is one secret. Set it as a whole, or unset it first`);
    const top = writtenSetting(text, [first]);
    const expanded = below.length > 0 && top !== undefined ? setIn(text, pathIn(text, [first]), top) : text;
    const path = pathIn(text, key);
    if (value !== undefined) return setIn(expanded, path, value);
    // The outermost parent that would be left without content or meaning goes too.
    const isLeftEmpty = (parent: Key) => Object.keys(Object(writtenSetting(text, parent))).length === 1;
    const kept = parents.findLastIndex(
      (parent) => !isLeftEmpty(parent) || matters(parent, writtenSetting(text, parent)),
    );
    return deleteIn(expanded, path.slice(0, kept + 3));
  } catch (error) {
    throw new Error(`cannot change ${formatKey(key)} in ${stackFile(stack)}: ${(error as Error).message}`);
  }
}

/** Whether an empty map or list differs from none: it may name a pool or a volume, or override a default. */
function matters(key: Key, written: unknown): boolean {
  const schema = schemaAt(key);
  if (!schema) return false;
  if (key.length > 1 && schemaAt([...key.slice(0, -1), "any name"]))
    return schema.safeParse(mapSecrets(written, String)).success;
  const empty = [{}, []].map((value) => schema.safeParse(value)).find(({ success }) => success);
  return empty !== undefined && !isDeepStrictEqual(empty.data, schema.safeParse(undefined).data ?? {});
}
