import { jobLevels } from "@drover/lib/chronos/job-levels";
import { hasParents } from "@drover/lib/chronos/model/job";
import { type Difference, differences, formatDifference } from "@drover/lib/definitions/diff";
import { warningsIn } from "@drover/lib/definitions/lint/lint";
import type { Fields } from "@drover/lib/definitions/problem";
import type { DefinitionFile } from "@drover/lib/definitions/read";
import { describeDetails, nameOf, type Workload, workloadsIn } from "@drover/lib/definitions/workloads";
import type { Confinement } from "@drover/lib/framework/confinement";
import { ancestorsOf, isWithin } from "@drover/lib/marathon/model/path-id";
import { appsOf, type GroupInfo, newGroup, type Root } from "@drover/lib/marathon/model/root";
import { rootProblems } from "@drover/lib/marathon/model/root-validation";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { volumeWarning } from "../../operations/workloads/volume-changes";
import type { ClusterApi } from "../cluster/api";
import { withCurrentSeals } from "../secrets/reseal";
import { clusterNotes, type Slave } from "./cluster-fit";
import { type MarathonRules, predict } from "./complete";
import { jobSummaries, tryGet } from "./find";

/** What deploying one workload does. */
export interface PlannedChange {
  workload: Workload;
  action: "create" | "update" | "unchanged";
  differences: Difference[];
  /** Why Marathon or Chronos would reject it. */
  errors: string[];
}

export interface Plan {
  /** Jobs come last, after their parents. */
  steps: PlannedChange[];
  /** Apps and pods that are in a deployed group, but in none of the files. They keep running. */
  unlisted: string[];
}

/** Prints warnings. @throws Error with all of them under `--strict` */
export function warn(warnings: readonly string[], strict: boolean): void {
  if (strict && warnings.length > 0)
    throw new Error(`${warnings.join("\n")}\nNothing was changed, because of --strict.`);
  for (const warning of warnings) process.stderr.write(`warning: ${warning}\n`);
}

/** The workloads in the files of a deployment. Prints their warnings. */
export function workloadsOf(files: readonly DefinitionFile[], strict: boolean): Workload[] {
  warn(warningsIn(files), strict);
  return files.flatMap(workloadsIn);
}

/**
 * Compares workloads with what the cluster runs. Changes nothing.
 * @param warnings if given, the warnings that depend on the cluster are printed
 * @throws Error for duplicates and cycles, and for warnings if they are strict
 */
export async function planDeployment(
  cluster: ClusterApi,
  given: readonly Workload[],
  warnings?: { strict: boolean },
): Promise<Plan> {
  assertUnique(given);
  const workloads = await withCurrentSeals(cluster, given);
  const jobs = workloads.filter(({ kind }) => kind === "job");
  const others = workloads.filter(({ kind }) => kind !== "job");
  const [{ rules, root }, jobConfinement, summary] = await Promise.all([
    marathonState(cluster, others),
    jobs.length > 0 ? optional(cluster.request<Confinement>("chronos", "/config")) : undefined,
    warnings && optional(cluster.request<{ slaves: Slave[] }>("mesos", "/state-summary")),
  ]);
  const knownJobs = jobs.length > 0 ? (await jobSummaries(cluster)).map(({ name }) => name) : [];
  const listed = new Set(others.map(({ id }) => id));
  const plan: Plan = { steps: [], unlisted: [] };
  const completed = new Map<Workload, object>();
  for (const workload of [...others, ...parentsFirst(jobs, knownJobs)]) {
    const current = await tryGet(cluster, workload.kind, workload.id);
    const { before, after, errors } = predict(workload, current, { ...rules, jobConfinement });
    const changed = before && after ? differences(before, after) : [];
    const action = !current ? "create" : changed.length > 0 || !before || !after ? "update" : "unchanged";
    const moved = warnings && before && after && volumeWarning(nameOf(workload), before, after);
    // Not an error under --strict: the file asks for it.
    if (moved) warn([moved], false);
    plan.steps.push({ workload, action, differences: changed, errors });
    if (after && errors.length === 0) completed.set(workload, after);
    if (workload.kind === "group" && current) plan.unlisted.push(...memberIds(current).filter((id) => !listed.has(id)));
  }
  const next = withWorkloads(root, completed);
  addConflicts(plan, next);
  if (warnings) {
    const ids = new Set([...memberIds(root), ...next.groups.keys(), ...listed]);
    const surroundings = { ...rules, jobConfinement, slaves: summary?.slaves ?? [], apps: appsOf(next), ids };
    const lines = [...completed].flatMap(([workload, after]) =>
      clusterNotes(workload, after, surroundings).map(({ path, message }) => workload.describe(path, message)),
    );
    warn(lines, warnings.strict);
  }
  return { ...plan, unlisted: [...new Set(plan.unlisted)] };
}

/** For what earlier releases and upstream's images do not serve, and what a deployment does not depend on. */
const optional = <T>(request: Promise<T>): Promise<T | undefined> => request.catch(() => undefined);

const groupsIn = (group: Fields): Fields[] => [group, ...((group.groups ?? []) as Fields[]).flatMap(groupsIn)];

/** The cluster's apps and groups as they would be after the deployment. */
function withWorkloads(root: Fields, completed: ReadonlyMap<Workload, object>): Root {
  const given = (wanted: string): Fields[] =>
    [...completed].flatMap(([{ kind, id }, after]) => (kind === wanted ? { ...after, id } : []));
  const apps = [...groupsIn(root).flatMap(({ apps = [] }) => apps as Fields[]), ...given("app")];
  const byId = <T>(all: Fields[]): Map<string, T> => new Map(all.map((each) => [String(each.id), each as T]));
  const [specs, groups] = [byId<RunSpec>(apps), byId<GroupInfo>([...groupsIn(root), ...given("group")])];
  for (const id of [...specs.keys(), ...groups.keys()].flatMap(ancestorsOf)) {
    if (!groups.has(id)) groups.set(id, newGroup(id, ""));
  }
  return { specs, groups };
}

/** Adds the errors of rules that span apps, such as a cycle of dependencies, to the step that they most likely concern. */
function addConflicts({ steps }: Plan, next: Root): void {
  const candidates = steps.filter(({ workload }) => workload.kind === "app" || workload.kind === "group");
  if (steps.some(({ errors }) => errors.length > 0)) return;
  for (const detail of rootProblems(next)) {
    const words = detail.errors.join(" ").split(/[ ,]+/);
    const step =
      candidates.find(({ workload: { id } }) => words.some((word) => word.startsWith("/") && isWithin(id, word))) ??
      candidates.find(({ workload }) => String(workload.value.dependencies ?? "") !== "") ??
      candidates[0];
    step?.errors.push(...describeDetails(step.workload, [detail]));
  }
}

function memberIds(group: Fields): string[] {
  const { apps = [], pods = [], groups = [] } = group as Record<string, Fields[] | undefined>;
  return [...[...apps, ...pods].map(({ id }) => String(id)), ...groups.flatMap(memberIds)];
}

/** Marathon's root group, and the rules that it would apply to the workloads. */
async function marathonState(
  { marathon }: ClusterApi,
  workloads: readonly Workload[],
): Promise<{ rules: MarathonRules; root: Fields }> {
  if (workloads.length === 0) {
    return { rules: { role: "*", features: new Set(), groups: new Map() }, root: { id: "/", dependencies: [] } };
  }
  const [info, root, confinement] = await Promise.all([
    marathon.info(),
    marathon.call<Fields & { groups?: Fields[] }>("GET", "/v2/groups"),
    optional(marathon.call<Confinement>("GET", "/config")),
  ]);
  // A member's default role depends on whether its top-level group enforces one.
  const given = workloads.filter(({ kind, value }) => kind === "group" && "enforceRole" in value);
  const groups = [...(root.groups ?? []), ...given.map(({ value }) => value)].map(
    ({ id, enforceRole }) => [String(id), { ...newGroup(String(id), ""), enforceRole: enforceRole === true }] as const,
  );
  const { mesos_role: role, default_network_name: network, features } = info.marathon_config;
  const rules = {
    role: String(role ?? "*"),
    defaultNetworkName: typeof network === "string" ? network : undefined,
    features: new Set(features as string[]),
    groups: new Map(groups),
    confinement,
  };
  return { rules, root };
}

function assertUnique(workloads: readonly Workload[]): void {
  const seen = new Map<string, Workload>();
  for (const workload of workloads) {
    const first = seen.get(workload.id);
    // Several files may each contribute members to one group.
    if (first && !(first.kind === "group" && workload.kind === "group")) {
      const lines = [
        first.describe([], `${nameOf(workload)} is defined here`),
        workload.describe([], "and again here"),
      ];
      throw new Error(lines.join("\n"));
    }
    seen.set(workload.id, workload);
  }
}

function parentsFirst(jobs: readonly Workload[], existing: readonly string[]): Workload[] {
  const known = new Set([...existing, ...jobs.map(({ id }) => id)]);
  for (const job of jobs.filter(({ value }) => hasParents(value))) {
    const missing = (job.value.parents as string[]).find((name) => !known.has(name));
    if (missing !== undefined) throw new Error(job.describe(["parents"], `there is no job ${missing}`));
  }
  const { levels, cycle } = jobLevels(jobs, ({ id, value }) => ({ name: id, parents: value.parents }));
  if (cycle[0]) throw new Error(cycle[0].describe(["parents"], `cycle: ${cycle.map(({ id }) => id).join(", ")}`));
  return levels.flat();
}

/** The output of `--dry-run`. */
export function renderPlan({ steps }: Plan): string {
  const lines = steps.flatMap(({ workload, action, differences }) => [
    `${workload.kind} ${nameOf(workload)}: ${action}`,
    ...differences.map((difference) => `  ${formatDifference(difference)}`),
  ]);
  return `${lines.join("\n")}\n`;
}

/** A progress line. It shows only numeric values, because others may be passwords and logs are kept. */
export function summarizeStep({ workload, action, differences }: PlannedChange): string {
  const fields = differences.map(({ field, before, after }) =>
    typeof before === "number" && typeof after === "number" ? `${field} ${before} -> ${after}` : field,
  );
  return `${workload.kind} ${nameOf(workload)}: ${action}${fields.length > 0 ? ` (${fields.join(", ")})` : ""}`;
}
