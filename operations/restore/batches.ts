import { absoluteId, isWithin, parentOf } from "@drover/lib/marathon/model/path-id";
import type { Definition } from "../workloads/definition";
import type { GroupDefinition } from "./definitions";
import { isPodDefinition, type ServiceStep, volumesMountedBy } from "./plan-services";

/**
 * Divides the apps to deploy into requests. Apps that depend on each other or exchange a volume share one, so that
 * Marathon orders them. All others get their own, because an app that never starts locks its whole deployment.
 */
export function deploymentBatches(steps: readonly ServiceStep[], groups: readonly GroupDefinition[]): Definition[][] {
  const apps = steps.flatMap(({ id, wanted, live }) => {
    if (!wanted || isPodDefinition(wanted)) return [];
    const own = ((wanted.dependencies ?? []) as string[]).map((dependency) => absoluteId(dependency, parentOf(id)));
    const inherited = groups.filter((group) => isWithin(id, group.id)).flatMap(({ dependencies }) => dependencies);
    const volumes = [wanted, ...(live ? [live] : [])].flatMap(volumesMountedBy);
    return { id, wanted, dependencies: [...own, ...inherited], volumes };
  });
  type App = (typeof apps)[number];
  const needs = (app: App, other: App): boolean =>
    app.dependencies.some((id) => isWithin(other.id, id)) || app.volumes.some((name) => other.volumes.includes(name));

  let batches: App[][] = [];
  for (const app of apps) {
    const related = batches.filter((batch) => batch.some((other) => needs(app, other) || needs(other, app)));
    batches = [...batches.filter((batch) => !related.includes(batch)), [...related.flat(), app]];
  }
  return batches.map((batch) => batch.map(({ wanted }) => wanted));
}
