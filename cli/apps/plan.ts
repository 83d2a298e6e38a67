import { type Difference, differences, formatDifference } from "@drover/lib/definitions/diff";
import type { Fields } from "@drover/lib/definitions/problem";
import { nameOf, type Workload } from "@drover/lib/definitions/workloads";
import { newGroup } from "@drover/lib/marathon/model/root";
import type { TaskFailure } from "@drover/lib/marathon/types";
import { hasParents, type MarathonRules, predict } from "../../operations/workloads/complete";
import type { ClusterApi } from "../cluster/api";
import { jobSummaries, tryGet } from "./find";

/** What deploying one workload does. */
export interface Step {
  workload: Workload;
  action: "create" | "update" | "unchanged";
  differences: Difference[];
  /** Why Marathon or Chronos would reject it. */
  errors: string[];
  /** The app's last failure before the deployment. */
  lastFailure?: TaskFailure;
}

export interface Plan {
  /** Jobs come last, after their parents. */
  steps: Step[];
  /** Apps and pods that are in a deployed group, but in none of the files. They keep running. */
  unlisted: string[];
}

/** Everything that can be enabled. Marathon itself rejects what its flags do not allow. */
const features = new Set(["external_volumes", "secrets", "gpu_resources"]);

/** Compares workloads with what the cluster runs. Changes nothing. @throws Error for duplicates and cycles */
export async function planDeployment(cluster: ClusterApi, workloads: readonly Workload[]): Promise<Plan> {
  assertUnique(workloads);
  const jobs = workloads.filter(({ kind }) => kind === "job");
  const others = workloads.filter(({ kind }) => kind !== "job");
  const rules = await marathonRules(cluster, others);
  const knownJobs = jobs.length > 0 ? (await jobSummaries(cluster)).map(({ name }) => name) : [];
  const listed = new Set(others.map(({ id }) => id));
  const plan: Plan = { steps: [], unlisted: [] };
  for (const workload of [...others, ...parentsFirst(jobs, knownJobs)]) {
    const current = await tryGet(cluster, workload.kind, workload.id);
    const { before, after, errors } = predict(workload, current, rules);
    const changed = before && after ? differences(before, after) : [];
    const action = !current ? "create" : changed.length > 0 || !before || !after ? "update" : "unchanged";
    const lastFailure = current?.lastTaskFailure as TaskFailure | undefined;
    plan.steps.push({ workload, action, differences: changed, errors, lastFailure });
    if (workload.kind === "group" && current) plan.unlisted.push(...memberIds(current).filter((id) => !listed.has(id)));
  }
  return { ...plan, unlisted: [...new Set(plan.unlisted)] };
}

function memberIds(group: Fields): string[] {
  const { apps = [], pods = [], groups = [] } = group as Record<string, Fields[] | undefined>;
  return [...[...apps, ...pods].map(({ id }) => String(id)), ...groups.flatMap(memberIds)];
}

/** A member's default role depends on whether its top-level group enforces one. */
async function marathonRules(cluster: ClusterApi, workloads: readonly Workload[]): Promise<MarathonRules> {
  if (workloads.length === 0) return { role: "*", features, groups: new Map() };
  const [info, root] = await Promise.all([
    cluster.marathon.info(),
    cluster.marathon.call<{ groups?: Fields[] }>("GET", "/v2/groups", { query: { embed: "group.groups" } }),
  ]);
  const given = workloads.filter(({ kind, value }) => kind === "group" && "enforceRole" in value);
  const groups = [...(root.groups ?? []), ...given.map(({ value }) => value)].map(
    ({ id, enforceRole }) => [String(id), { ...newGroup(String(id), ""), enforceRole: enforceRole === true }] as const,
  );
  const { mesos_role: role, default_network_name: network } = info.marathon_config;
  const defaultNetworkName = typeof network === "string" ? network : undefined;
  return { role: String(role ?? "*"), defaultNetworkName, features, groups: new Map(groups) };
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
  const byName = new Map(jobs.map((job) => [job.id, job]));
  const ordered = new Set<Workload>();
  const visit = (job: Workload, children: readonly string[]): void => {
    if (ordered.has(job)) return;
    if (children.includes(job.id)) throw new Error(job.describe(["parents"], `cycle: ${children.join(", ")}`));
    for (const name of hasParents(job.value) ? (job.value.parents as string[]) : []) {
      const parent = byName.get(name);
      if (parent) visit(parent, [...children, job.id]);
      else if (!existing.includes(name)) throw new Error(job.describe(["parents"], `there is no job ${name}`));
    }
    ordered.add(job);
  };
  for (const job of jobs) visit(job, []);
  return [...ordered];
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
export function summarizeStep({ workload, action, differences }: Step): string {
  const fields = differences.map(({ field, before, after }) =>
    typeof before === "number" && typeof after === "number" ? `${field} ${before} -> ${after}` : field,
  );
  return `${workload.kind} ${nameOf(workload)}: ${action}${fields.length > 0 ? ` (${fields.join(", ")})` : ""}`;
}
