import { sharedVolume } from "@drover/lib/shared-volume";
import { disksByCloud } from "../operations/data/clouds";
import type { DataPlan } from "../operations/data/plan";
import { appsIn, groupsIn, persistentPaths, type Tree } from "../operations/workloads/members";
import type { Environment } from "../stacks/environment";
import type { DeclaredApps } from "./apps/declared-apps";

/** Adds an app or a group to a plan. */
export function addToPlan(plan: DataPlan, definition: Tree): void {
  for (const app of appsIn(definition)) {
    plan.apps.push(app.id);
    if (persistentPaths(app).length > 0) plan.statefulApps.push(app.id);
  }
  plan.groups.push(...groupsIn(definition).map(({ id }) => id));
}

/** Everything that holds data once an environment is applied. */
export function dataPlan(environment: Environment, declared: DeclaredApps): DataPlan {
  const plan: DataPlan = {
    disks: disksByCloud[environment.cloud].planned(environment),
    sharedVolumes: environment.sharedVolume.enabled ? [sharedVolume.name] : [],
    apps: [],
    statefulApps: [],
    groups: [],
    jobs: declared.jobs.flat().map(({ definition }) => definition.name),
  };
  for (const { definition } of [...declared.apps, ...declared.groups]) addToPlan(plan, definition);
  return plan;
}
