import { UnknownValueError } from "@pulumi/policy";
import { parseUrn } from "../stacks/cluster-resources";
import { type Resource, unknown } from "./resource";

/** A resource as Pulumi passes it to a policy. */
interface PolicyResource {
  type: string;
  urn: string;
  props: Record<string, unknown>;
  opts: { protect: boolean };
}

/** Pulumi's proxies throw when an unknown value is read. The copy has {@link unknown} instead. */
function plain(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.keys(value).map((key): [string, unknown] => {
    try {
      return [key, plain((value as Record<string, unknown>)[key])];
    } catch (error) {
      if (error instanceof UnknownValueError) return [key, unknown];
      throw error;
    }
  });
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

export function fromPulumi({ type, urn, props, opts }: PolicyResource): Resource {
  return {
    type,
    name: parseUrn(urn).name,
    urn,
    inputs: plain(props) as Record<string, unknown>,
    protect: opts.protect,
  };
}
