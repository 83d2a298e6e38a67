import { type Definition, withVariables } from "../../operations/workloads/definition";
import { type JobDefinition, withJobVariables } from "../../operations/workloads/job-definition";
import type { Environment } from "../../stacks/environment";
import { readDefinition } from "./definition-file";
import { afterParents } from "./job-order";

/** An entry of `drover:apps`. */
export interface Declared<D> {
  name: string;
  /** With the environment's variables in it, without its secrets. */
  definition: D;
  settings: Environment["apps"][string];
}

/** What an environment wants to run. */
export interface DeclaredApps {
  apps: Declared<Definition>[];
  groups: Declared<Definition>[];
  /** In levels: each job has its parents in the levels before. */
  jobs: Declared<JobDefinition>[][];
}

/**
 * Reads the files that an environment lists in `apps`: all of them before anything is made.
 * @throws Error that names the key of the environment and the file
 */
export function declaredApps({ apps }: Environment): DeclaredApps {
  const read = Object.entries(apps).map(([name, settings]) => {
    const content = readDefinition(name, settings.definition);
    const isJob = "schedule" in content || "parents" in content;
    return {
      name,
      settings,
      content,
      kind: isJob ? "job" : "apps" in content || "groups" in content ? "group" : "app",
    };
  });
  const onMarathon = (wanted: string) =>
    read
      .filter(({ kind }) => kind === wanted)
      .map(({ name, settings, content }) => {
        return { name, settings, definition: withVariables(content as Definition, settings.variables) };
      });
  const jobs = read
    .filter(({ kind }) => kind === "job")
    .map(({ name, settings, content }) => {
      return { name, settings, definition: withJobVariables(content as JobDefinition, settings.variables) };
    });
  return { apps: onMarathon("app"), groups: onMarathon("group"), jobs: afterParents(jobs) };
}
