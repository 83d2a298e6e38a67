import { sharedVolume } from "@drover/lib/shared-volume";
import { disksByCloud } from "../operations/data/clouds";
import type { DataPlan } from "../operations/data/plan";
import { appsIn, groupsIn, persistentPaths } from "../operations/workloads/members";
import type { Environment } from "../stacks/environment";
import type { DeclaredApps } from "./apps/declared-apps";

/** What holds data once an environment is applied. */
export function dataPlan(environment: Environment, declared: DeclaredApps): DataPlan {
  const definitions = [...declared.apps, ...declared.groups].map(({ definition }) => definition);
  const apps = definitions.flatMap(appsIn);
  return {
    disks: disksByCloud[environment.cloud].planned(environment),
    sharedVolumes: environment.sharedVolume.enabled ? [sharedVolume.name] : [],
    apps: apps.map(({ id }) => id),
    statefulApps: apps.filter((app) => persistentPaths(app).length > 0).map(({ id }) => id),
    groups: definitions.flatMap(groupsIn).map(({ id }) => id),
    jobs: declared.jobs.flat().map(({ definition }) => definition.name),
  };
}
