/** The JSON definition of a Chronos job, with either a `schedule` or `parents`. */
export type JobDefinition = Readonly<Record<string, unknown>> & { readonly name: string };

export interface Variable {
  name: string;
  value: string;
}

/** Adds or overrides a job's environment variables. */
export function withJobVariables(
  definition: JobDefinition,
  variables: Readonly<Record<string, string>>,
): JobDefinition {
  const given = (definition.environmentVariables ?? []) as Variable[];
  const others = given.filter(({ name }) => !(name in variables));
  const more = Object.entries(variables).map(([name, value]) => ({ name, value }));
  return { ...definition, environmentVariables: [...others, ...more] };
}
