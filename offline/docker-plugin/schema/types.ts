/**
 * Input tables. Each resource type has one, which gives every property's type, default, validation rule and effect of a
 * change. Validation, diffing and the inputs' TypeScript types all derive from it.
 */

/**
 * The effect of changing a property: `replace` creates a new object, and `update` changes the existing one (or only
 * Pulumi's state). `ignored` is reported as an update, but the engine cannot apply it.
 */
export type Change = "replace" | "update" | "ignored";

/** Returns why a value is invalid, or undefined when it is valid. */
export type Rule<T> = (value: T) => string | undefined;

export type Kind =
  | { kind: "string" }
  | { kind: "integer" }
  | { kind: "boolean" }
  | { kind: "map" }
  | { kind: "enum"; values: readonly string[] }
  /** `ordered: false` is a set, in which reordering is not a change. */
  | { kind: "list"; of: Kind; ordered: boolean }
  | { kind: "object"; properties: Properties };

/** A kind together with the TypeScript type of its values; `value` exists in the type system only. */
export type Type<T> = Kind & { readonly value?: T };

export interface Property<T = unknown, Required extends boolean = boolean> {
  readonly type: Type<T>;
  readonly required: Required;
  readonly change: Change;
  readonly default?: T;
  readonly rule?: Rule<T>;
  /** For an official input that this plugin does not support: the reason to show when it is set. */
  readonly unsupported?: string;
}

// biome-ignore lint/suspicious/noExplicitAny: a table holds properties of every type, and rules make Property invariant
export type Properties = { readonly [name: string]: Property<any, boolean> };

type PropertyValue<P> = P extends Property<infer T, boolean> ? T : never;
type RequiredNames<P extends Properties> = { [K in keyof P]: P[K]["required"] extends true ? K : never }[keyof P];

/** The checked values of a table. */
export type ValuesOf<P extends Properties> = { [K in RequiredNames<P>]: PropertyValue<P[K]> } & {
  [K in Exclude<keyof P, RequiredNames<P>>]?: PropertyValue<P[K]> | undefined;
};

export const string: Type<string> = { kind: "string" };
export const integer: Type<number> = { kind: "integer" };
export const boolean: Type<boolean> = { kind: "boolean" };
/** String keys to string values. */
export const map: Type<Record<string, string>> = { kind: "map" };

export function enumeration<V extends string>(...values: readonly V[]): Type<V> {
  return { kind: "enum", values };
}

export function list<T>(of: Type<T>): Type<T[]> {
  return { kind: "list", of, ordered: true };
}

export function set<T>(of: Type<T>): Type<T[]> {
  return { kind: "list", of, ordered: false };
}

export function object<P extends Properties>(properties: P): Type<ValuesOf<P>> {
  return { kind: "object", properties };
}

interface Options<T> {
  change?: Change;
  default?: T;
  rule?: Rule<T>;
}

/** A required property. By default, a change replaces the resource. */
export function required<T>(type: Type<T>, options: Options<T> = {}): Property<T, true> {
  return { type, required: true, change: "replace", ...options };
}

/** An optional property. By default, a change replaces the resource. */
export function optional<T>(type: Type<T>, options: Options<T> = {}): Property<T, false> {
  return { type, required: false, change: "replace", ...options };
}

/** An official input that is rejected with `reason` when it is set. */
export function unsupported(reason: string): Property<string, false> {
  return { type: string, required: false, change: "update", unsupported: reason };
}
