import type { DataPlan } from "../data/plan";
import { appsIn, groupsIn, type Tree } from "./members";

/**
 * The ids of the apps and groups, and the names of the jobs, that an update declares under any key. A resource is named
 * after its key, so Pulumi deletes it when the key is renamed. The app, group or job itself stays while it is declared.
 */
export class Declared {
  readonly apps = new Set<string>();
  readonly groups = new Set<string>();
  readonly jobs = new Set<string>();

  addPlan(plan: DataPlan): this {
    for (const kind of ["apps", "groups", "jobs"] as const) for (const id of plan[kind]) this[kind].add(id);
    return this;
  }

  add(definition: Tree): this {
    for (const { id } of appsIn(definition)) this.apps.add(id);
    for (const { id } of groupsIn(definition)) this.groups.add(id);
    return this;
  }
}
