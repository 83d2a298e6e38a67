import { isDeepStrictEqual } from "node:util";
import { seal } from "@drover/lib/sealed-secret";
import type { SshTarget } from "@drover/lib/ssh/connection";

/** The JSON definition of a Marathon app or group. */
export type Definition = Readonly<Record<string, unknown>> & { readonly id: string };

type Environment = Readonly<Record<string, unknown>>;
type Node = { apps?: Node[]; groups?: Node[]; env?: Environment };

/** Transforms the `env` of every app in a definition. */
function mapEnvironments<T extends object>(definition: T, change: (env: Environment) => Environment): T {
  const { apps, groups, env } = definition as Node;
  if (apps === undefined && groups === undefined) {
    const before = env ?? {};
    // Marathon's validation rejects an `env` that is not a map.
    return Array.isArray(before) ? definition : { ...definition, env: change(before) };
  }
  const inside = (nodes: Node[]) => nodes.map((node) => mapEnvironments(node, change));
  return { ...definition, ...(apps && { apps: inside(apps) }), ...(groups && { groups: inside(groups) }) };
}

/** Adds or overrides environment variables in every app of a definition. */
export function withVariables<T extends object>(definition: T, variables: Readonly<Record<string, string>>): T {
  return mapEnvironments(definition, (env) => ({ ...env, ...variables }));
}

/** Seals the values of secret variables. Without a key, they stay in plain text. */
export function sealed(secrets: Readonly<Record<string, string>>, key: string | undefined): Record<string, string> {
  if (key === undefined) return secrets;
  return Object.fromEntries(Object.entries(secrets).map(([name, value]) => [name, seal(key, value)]));
}

/** Removes environment variables from every app of a definition. */
export function withoutVariables<T extends object>(definition: T, names: readonly string[]): T {
  return mapEnvironments(definition, (env) =>
    Object.fromEntries(Object.entries(env).filter(([name]) => !names.includes(name))),
  );
}

/** Whether none of the recorded core machines, which a deletion would connect to, is left. `core` can be unknown in a preview. */
export function areAllReplaced(known: readonly SshTarget[], core: readonly SshTarget[]): boolean {
  return Array.isArray(core) && !core.some((machine) => known.some((each) => isDeepStrictEqual(each, machine)));
}

/** Rethrows a failed deletion, so that a workload that may still run stays in the state. */
export const notRemoved = (what: string) => (error: Error) => {
  throw new Error(
    `${what} was not removed: ${error.message}\nThe next \`drover up\` retries. To drop it from the state instead, run \`pulumi state delete\`.`,
  );
};
