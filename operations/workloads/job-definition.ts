/** A job as its file has it: with a `schedule`, or with the `parents` after which it runs. */
export type JobDefinition = Readonly<Record<string, unknown>> & { readonly name: string };

export interface Variable {
  name: string;
  value: string;
}

/** The definition with more variables in its environment, in the place of those of the same names. */
export function withJobVariables(
  definition: JobDefinition,
  variables: Readonly<Record<string, string>>,
): JobDefinition {
  const given = (definition.environmentVariables ?? []) as Variable[];
  const others = given.filter(({ name }) => !(name in variables));
  const more = Object.entries(variables).map(([name, value]) => ({ name, value }));
  return { ...definition, environmentVariables: [...others, ...more] };
}
