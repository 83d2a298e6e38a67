import { dirname, join } from "node:path";
import { jobLevels } from "@drover/lib/chronos/job-levels";
import type { Kind } from "@drover/lib/definitions/exported";
import { warningsIn } from "@drover/lib/definitions/lint/lint";
import { DefinitionError, type Fields, formatProblem } from "@drover/lib/definitions/problem";
import type { DefinitionFile } from "@drover/lib/definitions/read";
import { readDefinitionFile } from "@drover/lib/definitions/read-file";
import { projectRoot } from "@drover/lib/roots";
import { type Definition, withVariables } from "../../operations/workloads/definition";
import { type JobDefinition, withJobVariables } from "../../operations/workloads/job-definition";
import { appsIn } from "../../operations/workloads/members";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { invalidSetting } from "../../stacks/invalid-setting";
import { assertValidSettings, settingsSchema, withSettings } from "./app-settings";
import { type ComposeExtras, forEveryApp, isComposeEntry, readComposeEntry } from "./declared-compose";
import { readInstallFile, withRegistryImages } from "./install-file";

interface Job {
  /** Its key in `drover:apps`. */
  name: string;
  definition: { readonly name: string; readonly parents?: unknown };
}

/** An entry of `drover:apps`. */
export interface Declared<D> {
  name: string;
  /** Includes the entry's variables, but not its secrets. */
  definition: D;
  settings: Environment["apps"][string];
  compose?: ComposeExtras;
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
export function declaredApps(environment: Environment, warn: (line: string) => void = () => {}): DeclaredApps {
  const entries = Object.entries(environment.apps).map(([name, settings]) => {
    if (isComposeEntry(settings)) {
      const { value, compose } = readComposeEntry(environment, name, settings, warn);
      return { name, settings, compose, kind: "group", value: configured(name, "group", value, settings.settings) };
    }
    const misplaced = (["overrides", "profiles", "project"] as const).find((key) => settings[key] !== undefined);
    const { kind, value } = readDefinition(name, settings.definition, warn);
    if (misplaced) throw new Error(`drover:apps.${name}.${misplaced} applies only to a Compose file. Remove it`);
    const runnable = withPullableImages(value, settings.definition, environment);
    return { name, settings, kind, value: configured(name, kind, runnable, settings.settings) };
  });
  const onMarathon = (...kinds: string[]): Declared<Definition>[] =>
    entries
      .filter(({ kind }) => kinds.includes(kind))
      .map(({ name, settings, value, compose }) => {
        const definition = withVariables(value as Definition, forEveryApp(settings.variables, compose));
        return { name, settings, definition, ...(compose && { compose }) };
      });
  const jobs = entries
    .filter(({ kind }) => kind === "job")
    .map(({ name, settings, value }) => {
      if (settings.canary)
        throw new Error(`drover:apps.${name}.canary: a job cannot have a canary. Remove this setting`);
      return { name, settings, definition: withJobVariables(value as JobDefinition, settings.variables) };
    });
  assertDeclaredOnce(onMarathon("app", "group"), (definition) => appsIn(definition).map(({ id }) => `the app ${id}`));
  assertDeclaredOnce(jobs, ({ name }) => [`the job ${name}`]);
  // The provider rejects a pod, and says what to do instead.
  return { apps: onMarathon("app", "pod"), groups: onMarathon("group"), jobs: afterParents(jobs) };
}

/** Machines on Docker start with the examples' images. Other machines pull them from the cluster's registry. */
function withPullableImages(value: Fields, file: string, environment: Environment): Fields {
  if (cloudFacts(environment).isSingleHost || !environment.appRegistry) return value;
  return withRegistryImages(value, readInstallFile(dirname(join(projectRoot, file))));
}

function configured(name: string, kind: Kind, value: Fields, given: Record<string, string | number> = {}): Fields {
  const settings = settingsSchema.parse(given);
  if (Object.keys(settings).length === 0) return value;
  try {
    assertValidSettings(settings, kind === "app" || kind === "group" ? (appsIn(value) as unknown as Fields[]) : []);
  } catch (error) {
    throw new Error(`drover:apps.${name}.settings: ${(error as Error).message}`);
  }
  return withSettings(value, settings);
}

/** Two entries for one app or job would overwrite each other in every update. */
function assertDeclaredOnce<D>(entries: readonly Declared<D>[], namesIn: (definition: D) => string[]): void {
  const keys = new Map<string, string>();
  for (const { name, definition, settings } of entries) {
    for (const declared of namesIn(definition)) {
      const other = keys.get(declared);
      const advice = `${declared} is already declared by drover:apps.${other}. Remove or rename one of them`;
      if (other !== undefined) throw new Error(invalidSetting(`apps.${name}.definition`, settings.definition, advice));
      keys.set(declared, name);
    }
  }
}

/** Reads the file of an entry in `drover:apps`. @throws Error that names the key, file, line and field */
function readDefinition(key: string, file: string, warn: (line: string) => void): { kind: Kind; value: Fields } {
  const line = (reason: string): string => invalidSetting(`apps.${key}.definition`, file, reason);
  let content: DefinitionFile;
  try {
    content = readDefinitionFile(join(projectRoot, file), { name: file });
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    const reasons = error.problems.map((each) => (each.line ? formatProblem(file, each) : each.message));
    throw new Error(reasons.map(line).join("\n"));
  }
  const [definition, ...others] = content.definitions;
  if (!definition || others.length > 0) {
    throw new Error(line("the file must hold one app, group or job. Give each its own key, or put apps in a group"));
  }
  for (const warning of warningsIn([content])) warn(warning);
  return definition;
}

/**
 * Groups jobs into levels, so that each job's declared parents are in earlier levels.
 * @throws Error for a cycle
 */
export function afterParents<T extends Job>(jobs: readonly T[]): T[][] {
  const { levels, cycle } = jobLevels(jobs, ({ definition }) => definition);
  const names = cycle.map(({ name }) => name).join(", ");
  if (names) throw new Error(invalidSetting("apps", names, "these jobs' parents form a cycle"));
  return levels;
}
