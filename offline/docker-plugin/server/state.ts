import { same } from "../schema/diff";
import { type Label, withoutPluginLabels } from "../schema/labels";
import type { Properties } from "../schema/types";
import type { Value, Values } from "./values";

/** Lists the inputs that the plugin filled in, so that a generated name is reused in the next run. */
export const DEFAULTED = "__defaults";

/** Removes `__defaults` at every depth: the official plugin writes it into nested objects and maps too. */
export function withoutDefaults(values: Values): Values {
  const strip = (value: Value): Value =>
    Array.isArray(value) ? value.map(strip) : typeof value === "object" ? withoutDefaults(value) : value;
  const kept = Object.entries(values).filter(([name]) => name !== DEFAULTED);
  return Object.fromEntries(kept.map(([name, value]) => [name, strip(value)]));
}

/** Removes both plugins' metadata: `__defaults`, and the official plugin's schema version. */
export function withoutMetadata(values: Values): Values {
  return Object.fromEntries(Object.entries(withoutDefaults(values)).filter(([name]) => !name.startsWith("__")));
}

/** A state from either plugin, without plugin-specific metadata and labels. */
export function knownState(state: Values): Values {
  const { labels, ...rest } = withoutMetadata(state);
  return labels === undefined ? rest : { ...rest, labels: withoutPluginLabels(labels as Label[]) };
}

/** The inputs after a refresh: the old ones, updated where the actual values differ. An import gets all actual values. */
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
