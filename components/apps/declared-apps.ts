import { type Definition, withVariables } from "../../operations/workloads/definition";
import { type JobDefinition, withJobVariables } from "../../operations/workloads/job-definition";
import { appsIn } from "../../operations/workloads/members";
import type { Environment } from "../../stacks/environment";
import { refused } from "../../stacks/refused";
import { readDefinition } from "./definition-file";
import { afterParents } from "./job-order";

/** An entry of `drover:apps`. */
export interface Declared<D> {
  name: string;
  /** Includes the entry's variables, but not its secrets. */
  definition: D;
  settings: Environment["apps"][string];
}

/** The workloads that an environment declares. */
export interface DeclaredApps {
  apps: Declared<Definition>[];
  groups: Declared<Definition>[];
  /** In levels: a job's parents are in earlier levels. */
  jobs: Declared<JobDefinition>[][];
}

/**
 * Reads all files that `drover:apps` lists.
 * @param warn receives warnings, such as unknown fields
 * @throws Error that names the key and the file
 */
export function declaredApps({ apps }: Environment, warn: (line: string) => void = () => {}): DeclaredApps {
  const entries = Object.entries(apps).map(([name, settings]) => ({
    name,
    settings,
    ...readDefinition(name, settings.definition, warn),
  }));
  const onMarathon = (...kinds: string[]): Declared<Definition>[] =>
    entries
      .filter(({ kind }) => kinds.includes(kind))
      .map(({ name, settings, value }) => {
        return { name, settings, definition: withVariables(value as Definition, settings.variables) };
      });
  const jobs = entries
    .filter(({ kind }) => kind === "job")
    .map(({ name, settings, value }) => {
      return { name, settings, definition: withJobVariables(value as JobDefinition, settings.variables) };
    });
  assertDeclaredOnce(onMarathon("app", "group"), (definition) => appsIn(definition).map(({ id }) => `the app ${id}`));
  assertDeclaredOnce(jobs, ({ name }) => [`the job ${name}`]);
  // The provider rejects a pod, and says what to do instead.
  return { apps: onMarathon("app", "pod"), groups: onMarathon("group"), jobs: afterParents(jobs) };
}

/** Two entries for one app or job would overwrite each other in every update. */
function assertDeclaredOnce<D>(entries: readonly Declared<D>[], namesIn: (definition: D) => string[]): void {
  const keys = new Map<string, string>();
  for (const { name, definition, settings } of entries) {
    for (const declared of namesIn(definition)) {
      const other = keys.get(declared);
      const advice = `${declared} is already declared by drover:apps.${other}. Remove or rename one of them`;
      if (other !== undefined) throw new Error(refused(`apps.${name}.definition`, settings.definition, advice));
      keys.set(declared, name);
    }
  }
}
