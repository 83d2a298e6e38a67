import { parseUrn } from "../stacks/cluster-resources";

/** Stands for a value that is not known in a preview. Rules skip it, and check it during the update. */
export const unknown = Symbol("unknown");

/** A resource as the program declares it, with secrets unwrapped. */
export interface Resource {
  type: string;
  /** Without its cluster's prefix. */
  name: string;
  urn: string;
  inputs: Readonly<Record<string, unknown>>;
  protect: boolean;
}

/** A resource of an exported state. Its secrets are encrypted. */
export type RecordedResource = Pick<Resource, "type" | "urn"> & Partial<Resource>;

export function fromState({ type, urn, inputs = {}, protect = false }: RecordedResource): Resource {
  return { type, name: parseUrn(urn).name, urn, inputs, protect };
}

/** Identifies a resource within its cluster. Its URN changes when the cluster is renamed with an alias. */
export const keyOf = ({ type, name }: Resource): string => `${type}::${name}`;

/** The value if it is an object, otherwise an empty object. */
export function record(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : {};
}

/** The objects of a list; empty for any other value. */
export function records(value: unknown): Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? value.map(record) : [];
}

/** The strings of a list; empty for any other value. */
export function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((item): item is string => typeof item === "string") : [];
}

/** The value if it is a known string. */
export function text(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}
