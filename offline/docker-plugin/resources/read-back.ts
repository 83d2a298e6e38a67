import { diff } from "../schema/diff";
import type { Properties } from "../schema/types";
import { plain, type Values } from "../server/values";
import type { ResourceType, State } from "./resource";

/** How to read each state field from the engine's response. `known` is the previous state. */
export type ReadBack<Info, Known> = Readonly<Record<string, (info: Info, known: Known) => unknown>>;

/** Merges the values read back into the previous state. */
export function readBack<Info, Known extends object>(
  fields: ReadBack<Info, Known>,
  table: Properties,
  info: Info,
  known: Known,
): Values {
  const read = Object.entries(fields).map(([name, field]) => [name, field(info, known)]);
  return { ...blank(table), ...plain({ ...known, ...Object.fromEntries(read) }) };
}

/** State values for unset inputs. The official plugin sees a change if they are missing. */
function blank(table: Properties): Values {
  const values = Object.entries(table).map(([name, { type, default: value }]) => [
    name,
    type.kind === "list" ? [] : value,
  ]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}

/**
 * Adopts an existing network or volume. One that has labels and matches all inputs was left by an interrupted run.
 * @throws Error for any other, which must not be touched
 */
export function adoptable<Inputs extends object>(
  kind: string,
  found: State,
  inputs: Inputs & { labels?: unknown[] | undefined },
  type: ResourceType<Inputs>,
  host: string,
): State {
  const changes = diff(found.outputs, inputs as Values, type.inputs, type.computed).map(({ name }) => name);
  if (changes.length === 0 && inputs.labels !== undefined && inputs.labels.length > 0) return found;
  const { name } = found.outputs;
  const reason = changes.length > 0 ? `has different ${changes.join(", ")}` : "has no labels that identify its owner";
  throw new Error(
    `a ${kind} named "${String(name)}" exists on ${host} and ${reason}: remove it if it is no longer needed (docker ${kind} rm ${String(name)}), or rename this resource`,
  );
}
