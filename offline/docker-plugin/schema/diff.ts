import { UNKNOWN, type Value, type Values } from "../server/values";
import type { Kind, Properties } from "./types";

/** How one top-level property differs. */
export interface PropertyChange {
  name: string;
  kind: "add" | "delete" | "update";
  replace: boolean;
}

/**
 * The top-level properties that differ between `state` and the inputs `news`. As in the official plugin, the comparison
 * is with the state that was read back, not with the previous inputs. An omitted `computed` property is not a change; an
 * unknown value is.
 */
export function diff(
  state: Values,
  news: Values,
  table: Properties,
  computed: readonly string[] = [],
): PropertyChange[] {
  const changes: PropertyChange[] = [];
  for (const [name, property] of Object.entries(table)) {
    const before = state[name];
    const after = news[name];
    if ((after === undefined && computed.includes(name)) || same(before, after, property.type)) continue;
    const kind = before === undefined ? "add" : after === undefined ? "delete" : "update";
    changes.push({ name, kind, replace: property.change === "replace" });
  }
  return changes;
}

/** Compares two values. Sets ignore order, and undefined equals "", [], {}, 0 and false. */
export function same(a: Value | undefined, b: Value | undefined, kind: Kind): boolean {
  return canonical(a, kind) === canonical(b, kind);
}

/** A string that is identical for equal values. An unknown value equals nothing, not even another unknown. */
export function canonical(value: Value | undefined, kind: Kind): string {
  if (value === UNKNOWN) return `unknown ${++unknowns}`;
  if (!value) return "";
  if (kind.kind === "list" && Array.isArray(value)) {
    const elements = value.map((element) => canonical(element, kind.of));
    return elements.length === 0 ? "" : `[${(kind.ordered ? elements : [...new Set(elements)].sort()).join()}]`;
  }
  if (kind.kind === "object") return canonicalProperties(value as Values, kind.properties);
  if (kind.kind === "map") {
    const entries = Object.entries(value as Values).sort(([a], [b]) => (a < b ? -1 : 1));
    return entries.map(([key, element]) => `${JSON.stringify(key)}:${canonical(element, { kind: "string" })}`).join();
  }
  return JSON.stringify(value);
}

/** {@link canonical} for the values of a whole table. */
export function canonicalProperties(values: Values, table: Properties): string {
  const entries = Object.entries(table).map(([name, { type }]) => [name, canonical(values[name], type)]);
  const given = entries.filter(([, text]) => text !== "").map(([name, text]) => `${name}:${text}`);
  return given.length === 0 ? "" : `{${given.sort().join()}}`;
}

let unknowns = 0;
