import { same } from "../schema/diff";
import { type Label, withoutOwn } from "../schema/labels";
import type { Properties } from "../schema/types";
import type { Value, Values } from "./values";

/** Inputs remember which of them the plugin filled in itself; a name that it made up is kept in the next run. */
export const DEFAULTED = "__defaults";

/** Removes `__defaults` at every depth: the official plugin writes it into nested objects and maps too. */
export function withoutDefaults(values: Values): Values {
  const strip = (value: Value): Value =>
    Array.isArray(value) ? value.map(strip) : typeof value === "object" ? withoutDefaults(value) : value;
  const kept = Object.entries(values).filter(([name]) => name !== DEFAULTED);
  return Object.fromEntries(kept.map(([name, value]) => [name, strip(value)]));
}

/** The plugins' own notes in a state or inputs: `__defaults`, and what the official plugin remembers of its format. */
export function withoutMarks(values: Values): Values {
  return Object.fromEntries(Object.entries(withoutDefaults(values)).filter(([name]) => !name.startsWith("__")));
}

/** A state as either plugin wrote it, without what only tells who that was. */
export function knownState(state: Values): Values {
  const { labels, ...rest } = withoutMarks(state);
  return labels === undefined ? rest : { ...rest, labels: withoutOwn(labels as Label[]) };
}

/** The inputs that would make what was read back: the old ones, and where they differ what is there now. All there are for an import, which has no old ones. */
export function inputsAsRead(inputs: Values, outputs: Values, table: Properties): Values {
  const names = Object.keys(Object.keys(inputs).length === 0 ? table : inputs);
  const given = withoutDefaults(inputs);
  const current: Values = {};
  for (const name of names) {
    const type = table[name]?.type;
    const value = type === undefined || same(given[name], outputs[name], type) ? inputs[name] : outputs[name];
    if (value !== undefined) current[name] = value;
  }
  return current;
}
