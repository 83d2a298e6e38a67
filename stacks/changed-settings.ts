import { isDeepStrictEqual } from "node:util";
import type { StackConfig } from "./cluster-resources";
import { type Effect, effects } from "./effects";
import { settingsOf } from "./environment";
import { firstPool } from "./pools";
import { configuration } from "./schema";

/** A setting whose value differs. It has no value, which may be secret. */
export interface ChangedSetting {
  /** Such as `["pools", "big", "size"]`. */
  path: readonly string[];
  effect: Effect;
}

/** The keys that have other keys below them. */
const sections = new Set(
  Object.keys(effects).flatMap((key) => [...key.matchAll(/\./g)].map(({ index }) => key.slice(0, index))),
);

/**
 * The settings that differ between two configurations. A default counts as a value.
 * @throws Error when one is invalid
 */
export function changedSettings(before: StackConfig, after: StackConfig): ChangedSetting[] {
  return differences(withDefaults(before), withDefaults(after), [], "");
}

function withDefaults(config: StackConfig): object {
  const settings = settingsOf(config);
  // This pool exists even without an entry.
  return configuration.parse({ ...settings, pools: { [firstPool]: {}, ...Object(settings.pools) } });
}

/** @param key the path as `effects` spells it */
function differences(before: unknown, after: unknown, path: readonly string[], key: string): ChangedSetting[] {
  if (isDeepStrictEqual(before, after)) return [];
  const isMap = sections.has(`${key}.<name>`);
  const isWhole = !sections.has(key) || before === undefined || after === undefined;
  const effect = effects[key.replace(/\.<name>$/, "")];
  if (effect && isWhole) return [{ path, effect }];
  if (key !== "" && !sections.has(key)) return [];
  const [from, to] = [Object(before), Object(after)];
  return Object.keys({ ...from, ...to }).flatMap((name) => {
    const inner = isMap ? "<name>" : name;
    return differences(from[name], to[name], [...path, name], key ? `${key}.${inner}` : inner);
  });
}
