import { seal } from "@drover/lib/sealed-secret";

/** What runs on Marathon as its file has it: an app, or a group with apps and groups in it. */
export type Definition = Readonly<Record<string, unknown>> & { readonly id: string };

type Environment = Readonly<Record<string, unknown>>;
type Node = { apps?: Node[]; groups?: Node[]; env?: Environment };

/** The definition with another environment in each of its apps. */
function mapEnvironments<T extends object>(definition: T, change: (env: Environment) => Environment): T {
  const { apps, groups, env } = definition as Node;
  if (apps === undefined && groups === undefined) {
    const before = env ?? {};
    // What is no map is left for Marathon's rules to refuse.
    return Array.isArray(before) ? definition : { ...definition, env: change(before) };
  }
  const inside = (nodes: Node[]) => nodes.map((node) => mapEnvironments(node, change));
  return { ...definition, ...(apps && { apps: inside(apps) }), ...(groups && { groups: inside(groups) }) };
}

/** The definition with more variables in the environment of each of its apps, in the place of those of the same names. */
export function withVariables<T extends object>(definition: T, variables: Readonly<Record<string, string>>): T {
  return mapEnvironments(definition, (env) => ({ ...env, ...variables }));
}

/** Secret variables as a definition may show them. @param key absent: as they are */
export function sealed(secrets: Readonly<Record<string, string>>, key: string | undefined): Record<string, string> {
  if (key === undefined) return secrets;
  return Object.fromEntries(Object.entries(secrets).map(([name, value]) => [name, seal(key, value)]));
}

/** The definition without these variables. */
export function withoutVariables<T extends object>(definition: T, names: readonly string[]): T {
  return mapEnvironments(definition, (env) =>
    Object.fromEntries(Object.entries(env).filter(([name]) => !names.includes(name))),
  );
}
