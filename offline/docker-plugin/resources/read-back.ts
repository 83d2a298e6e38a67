import { diff } from "../schema/diff";
import type { Properties } from "../schema/types";
import { plain, type Values } from "../server/values";
import type { ResourceType, State } from "./resource";

/** How each field of a resource's state is read from the engine's answer; `known` is what the state had before. */
export type ReadBack<Info, Known> = Readonly<Record<string, (info: Info, known: Known) => unknown>>;

/** The new state: what was known, with all that is read back put in. */
export function readBack<Info, Known extends object>(
  fields: ReadBack<Info, Known>,
  table: Properties,
  info: Info,
  known: Known,
): Values {
  const read = Object.entries(fields).map(([name, field]) => [name, field(info, known)]);
  return { ...blank(table), ...plain({ ...known, ...Object.fromEntries(read) }) };
}

/** What a state says of inputs that were not given; where it says nothing at all, the official plugin sees a change. */
function blank(table: Properties): Values {
  const values = Object.entries(table).map(([name, { type, default: value }]) => [
    name,
    type.kind === "list" ? [] : value,
  ]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}

/**
 * The state of a network or volume that is there before it is made. One with the same labels and in all else as asked
 * for was left by a run that was interrupted; anything else is not ours to touch.
 * @throws Error that says how to go on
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
  const why = changes.length > 0 ? `has other ${changes.join(", ")}` : "has no labels that tell whose it is";
  throw new Error(
    `a ${kind} named "${String(name)}" exists on ${host} and ${why}: remove it when nothing in it is needed (docker ${kind} rm ${String(name)}), or give this one another name`,
  );
}
