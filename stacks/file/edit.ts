import { isDeepStrictEqual } from "node:util";
import { isCollection, isMap, isPair, isScalar, type Node, parseDocument, type YAMLMap, type YAMLSeq } from "yaml";
import { plainScalar, scalarProblem } from "./scalars";
import { parseTree, type Tree } from "./tree";

// A YAML library prints a whole document in its own style. These functions replace only the bytes of one value.

/** Keys of maps, and indexes of lists. */
export type Path = readonly (string | number)[];

type Collection = YAMLMap | YAMLSeq;

/** An item of a collection. */
interface Place {
  holder: Collection;
  index: number;
}

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The value at a path of a YAML text, as Pulumi reads it. */
export function getIn(text: string, path: Path): unknown {
  return valueIn(dataOf(text), path);
}

/** Sets a value, and creates its parents. @throws Error if that would change another value too */
export function setIn(text: string, path: Path, value: unknown): string {
  if (text.startsWith("\uFEFF")) return `\uFEFF${setIn(text.slice(1), path, value)}`;
  const before = dataOf(text);
  const wanted = changed(before, path, value);
  if (isDeepStrictEqual(before, wanted)) return text;
  const { places, node } = follow(text, path);
  const [depth, place] = [places.length, places.at(-1)];
  const isNew = depth < path.length && isCollection(node) && node.items.length > 0;
  const result = isNew
    ? inserted(text, node, String(path[depth]), valueIn(wanted, path.slice(0, depth + 1)))
    : place && replaced(text, place, valueIn(wanted, path.slice(0, depth)));
  return verified(result, wanted);
}

/** Deletes a value with its key, if it is there. @throws Error if that would change another value too */
export function deleteIn(text: string, path: Path): string {
  if (text.startsWith("\uFEFF")) return `\uFEFF${deleteIn(text.slice(1), path)}`;
  const before = dataOf(text);
  if (valueIn(before, path) === undefined) return text;
  const wanted = changed(before, path, undefined);
  const { places, node } = follow(text, path);
  const place = places[path.length - 1];
  // The key is merged into this map from another.
  if (!place && isMap(node)) return verified(undefined, wanted);
  if (place && place.holder.items.length > 1) return verified(removed(text, place), wanted);
  return verified(setIn(text, path.slice(0, -1), valueIn(wanted, path.slice(0, -1))), wanted);
}

function verified(text: string | undefined, wanted: unknown): string {
  const { tree } = parseTree(text ?? "");
  if (text !== undefined && tree && isDeepStrictEqual(plain(tree), wanted)) return text;
  throw new Error("it cannot be changed alone, because of a YAML anchor, merge key or tag. Edit the file instead");
}

function dataOf(text: string): unknown {
  const { tree, problems } = parseTree(text.replace(/^\uFEFF/, ""));
  if (problems.length > 0) throw new Error(problems.join("\n"));
  return tree && plain(tree);
}

function plain(tree: Tree): unknown {
  if ("value" in tree) return tree.value;
  if ("items" in tree) return tree.items.map(plain);
  return Object.fromEntries([...tree.entries].map(([key, child]) => [key, plain(child)]));
}

/** The value at a path of plain data. */
export function valueIn(data: unknown, path: Path): unknown {
  return path.reduce<unknown>((at, key) => {
    const isHolder = Array.isArray(at) ? typeof key === "number" : isRecord(at);
    return isHolder && Object.hasOwn(at as object, key) ? Reflect.get(at as object, key) : undefined;
  }, data);
}

/** A copy with another value at the path. Undefined deletes it. */
function changed(data: unknown, [key, ...rest]: Path, value: unknown): unknown {
  if (key === undefined) return value;
  const child = changed(valueIn(data, [key]), rest, value);
  if (typeof key === "number" && !isRecord(data)) {
    const items: unknown[] = Array.isArray(data) ? data : [];
    if (key > items.length) throw new Error(`the list has ${items.length} items, so the next index is ${items.length}`);
    return child === undefined ? items.toSpliced(key, 1) : items.toSpliced(key, 1, child);
  }
  if (Array.isArray(data)) throw new Error(`a list has indexes such as [0], and no key ${key}`);
  const entries = Object.entries({ ...(isRecord(data) && data), [key]: child });
  return Object.fromEntries(entries.filter(([, each]) => each !== undefined));
}

const keyAt = ({ holder, index }: Place): Node | undefined =>
  isMap(holder) ? (holder.items[index]?.key as Node) : undefined;

function nodeAt({ holder, index }: Place): Node | undefined {
  const item = holder.items[index];
  return ((isPair(item) ? item.value : item) ?? undefined) as Node | undefined;
}

/** Follows a path as far as the text spells it out. It does not enter aliases. */
function follow(text: string, path: Path): { places: Place[]; node: Node | undefined } {
  let node: Node | undefined = parseDocument(text, { schema: "failsafe" }).contents ?? undefined;
  const places: Place[] = [];
  for (const key of path) {
    if (!isCollection(node)) break;
    const index: number = isMap(node) ? node.items.findIndex((pair) => String(pair.key) === String(key)) : Number(key);
    if (!(index in node.items)) break;
    const place: Place = { holder: node, index };
    places.push(place);
    node = nodeAt(place);
  }
  return { places, node };
}

const lineStart = (text: string, offset: number): number => text.slice(0, offset).lastIndexOf("\n") + 1;
const lineEnd = (text: string, offset: number): number => offset + text.slice(offset).search(/\r?\n|$/);
const lineBreak = (text: string): string => (text.includes("\r\n") ? "\r\n" : "\n");
const column = (text: string, offset: number): number => offset - lineStart(text, offset);
const startOf = (place: Place): number => (keyAt(place) ?? nodeAt(place))?.range?.[0] ?? 0;
const afterColon = (text: string, key: Node): number => text.indexOf(":", key.range?.[1]) + 1;
const lastOf = (holder: Collection): Place => ({ holder, index: holder.items.length - 1 });
const isEmpty = (node: Node | undefined): boolean => !node || node.range?.[0] === node.range?.[1];

const isBlock = (node: Node | undefined): boolean =>
  isCollection(node) ? !node.flow : isScalar(node) && String(node.type).startsWith("BLOCK");

/** Where an item's value ends. The parser's own ranges can include the comments and blank lines that follow. */
function endOf(text: string, place: Place): number {
  const [key, node] = [keyAt(place), nodeAt(place)];
  if (key && isEmpty(node)) return afterColon(text, key);
  if (isCollection(node) && !node.flow) return endOf(text, lastOf(node));
  const throughValue = text.slice(0, node?.range?.[1]);
  // The blank lines after `|+` and `>+` are part of the value.
  const keepsLines = isBlock(node) && /^[|>]\d?\+/.test(text.slice(node?.range?.[0]));
  return (keepsLines ? throughValue.replace(/\r?\n$/, "") : throughValue.trimEnd()).length;
}

const spliced = (text: string, start: number, end: number, part: string): string =>
  text.slice(0, start) + part + text.slice(end);

function replaced(text: string, place: Place, value: unknown): string {
  const [key, node, end] = [keyAt(place), nodeAt(place), endOf(text, place)];
  const [only, ...others] = isRecord(value) ? Object.entries(value) : [];
  if (isMap(node) && node.items.length === 1 && others.length === 0 && String(node.items[0]?.key) === only?.[0]) {
    return replaced(text, lastOf(node), only[1]);
  }
  const isFlow = place.holder.flow === true;
  const start = node?.range?.[0] ?? end;
  const isInline = !isEmpty(node) && !isBlock(node);
  const staysInline = isInline && (!only || (isCollection(node) && node.items.length > 0));
  if (!key || staysInline || (isFlow && isInline)) return spliced(text, start, end, inline(value, isFlow));
  const colon = afterColon(text, key);
  if (isFlow) return spliced(text, colon, colon, ` ${inline(value, true)}`);
  const rest = isInline ? text.slice(end, lineEnd(text, end)) : text.slice(colon, lineEnd(text, colon));
  const comment = /\s+#.*/.exec(rest)?.[0] ?? "";
  const [first = "", ...below] = lines(text, value, column(text, startOf(place)));
  return spliced(text, colon, lineEnd(text, end), [first + comment, ...below].join(lineBreak(text)));
}

function inserted(text: string, holder: Collection, key: string, value: unknown): string {
  const end = endOf(text, lastOf(holder));
  if (holder.flow) {
    return spliced(text, end, end, `, ${isMap(holder) ? `${scalar(key, true)}: ` : ""}${inline(value, true)}`);
  }
  const indent = column(text, isMap(holder) ? startOf({ holder, index: 0 }) : (holder.range?.[0] ?? 0));
  // Comments that are indented further belong to the last item.
  const comments = new RegExp(`^(\\r?\\n {${indent + 1},}#.*)*`).exec(text.slice(lineEnd(text, end)));
  const at = lineEnd(text, end) + (comments?.[0].length ?? 0);
  const item = isMap(holder) ? entry(text, key, value, indent) : [`${" ".repeat(indent)}- ${inline(value, false)}`];
  return spliced(text, at, at, ["", ...item].join(lineBreak(text)));
}

/** Removes one of several items. */
function removed(text: string, place: Place): string {
  const { holder, index } = place;
  const end = endOf(text, place);
  if (!holder.flow) {
    const before = text.slice(0, lineStart(text, startOf(place)));
    const after = text.slice(lineEnd(text, end));
    return after === "" ? before.replace(/\r?\n$/, "") : before + after.replace(/^\r?\n/, "");
  }
  return index === 0
    ? spliced(text, startOf(place), startOf({ holder, index: 1 }), "")
    : spliced(text, endOf(text, { holder, index: index - 1 }), end, "");
}

function entry(text: string, key: string, value: unknown, indent: number): string[] {
  const [first, ...below] = lines(text, value, indent);
  return [`${" ".repeat(indent)}${scalar(key, false)}:${first}`, ...below];
}

/** What follows a key's colon: the rest of its line, and the lines below it, indented as the text is. */
function lines(text: string, value: unknown, indent: number): string[] {
  const entries = isRecord(value) ? Object.entries(value) : [];
  if (entries.length === 0) return [` ${inline(value, false)}`];
  const step = /^( +)[^\s#]/m.exec(text)?.[1]?.length ?? 2;
  return ["", ...entries.flatMap(([key, child]) => entry(text, key, child, indent + step))];
}

function inline(value: unknown, isFlow: boolean): string {
  if (Array.isArray(value)) return `[${value.map((item) => inline(item, true)).join(", ")}]`;
  if (!isRecord(value)) return typeof value === "string" ? scalar(value, isFlow) : String(value);
  const entries = Object.entries(value).map(([key, child]) => `${scalar(key, true)}: ${inline(child, true)}`);
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}

/** A text, in quotes unless every version of YAML reads it as that text. */
function scalar(text: string, isFlow: boolean): string {
  const isSimple = (isFlow ? /^[\w/][\w./@+=-]*$/ : /^[\w/][\w./@+=:-]*(?<!:)$/).test(text);
  const isAmbiguous = /^(y|n|yes|no|on|off|[\d:]+)$/i.test(text) || plainScalar(text) !== text || scalarProblem(text);
  if (isSimple && !isAmbiguous) return text;
  return JSON.stringify(text).replace(
    /[\u007f-\u00a0\u2028\u2029\uFEFF\uFFFD-\uFFFF]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
