import { isDeepStrictEqual } from "node:util";
import type { Definition } from "../../operations/workloads/definition";
import type { JobDefinition } from "../../operations/workloads/job-definition";
import type { Resealer } from "./secrets";
import type { Selection } from "./selection";

/** A group without its contents. */
export interface GroupDefinition {
  id: string;
  dependencies: readonly string[];
  enforceRole?: boolean;
}

/** Everything that Marathon and Chronos run, as their APIs return it. Ids are absolute. */
export interface Definitions {
  groups: readonly GroupDefinition[];
  apps: readonly Definition[];
  pods: readonly Definition[];
  jobs: readonly JobDefinition[];
}

/** What a restore does with an app, pod, group, job or volume. */
export type Action = "create" | "update" | "replace" | "remove" | "keep" | "unchanged";

/** One line of a plan. */
export interface RestoreStep {
  /** For example `app:/db`, `job:nightly` or `volume:pgdata`. */
  name: string;
  action: Action;
  notes: string[];
}

/** Whether a step changes the cluster. */
export function isChange({ action }: RestoreStep): boolean {
  return action !== "keep" && action !== "unchanged";
}

/** What the definitions of a plan are computed from. */
export interface PlanInput {
  saved: Definitions;
  live: Definitions;
  /** What Pulumi's state has. Restoring other versions of these would leave the state wrong. */
  declared: Definitions;
  selection: Selection;
  resealer: Resealer;
  /** The apps whose persistent volumes are in the backup. */
  appsWithData: readonly string[];
}

/** The names of the top-level fields that differ. A field that is undefined counts as absent. */
export function changedFields(before: object, after: object): string[] {
  const [a, b] = [before, after].map((value) => JSON.parse(JSON.stringify(value)) as Record<string, unknown>);
  return Object.keys({ ...a, ...b }).filter((key) => !isDeepStrictEqual(a?.[key], b?.[key]));
}
