import { dependencyLevels } from "@drover/lib/dependency-levels";
import { configVersion } from "@drover/lib/marathon/model/app-change";
import { dependenciesOf } from "@drover/lib/marathon/model/dependencies";
import type { Root } from "@drover/lib/marathon/model/root";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { DeploymentAction, DeploymentActionName } from "@drover/lib/marathon/types";

/** A change to one app or pod. `from` is absent when it is created, and `to` when it is removed. */
export interface AppChange {
  id: string;
  from?: RunSpec;
  to?: RunSpec;
}

export interface Action {
  kind: "Start" | "Scale" | "Restart" | "Stop";
  id: string;
  isPod: boolean;
}

export function actionView({ kind, id, isPod }: Action): DeploymentAction {
  const action: DeploymentActionName = `${kind}${isPod ? "Pod" : "Application"}`;
  return isPod ? { action, pod: id } : { action, app: id };
}

/** The apps and pods that differ between two states. */
export function changesBetween(before: Root, after: Root): AppChange[] {
  const ids = new Set([...before.specs.keys(), ...after.specs.keys()]);
  return [...ids]
    .map((id) => ({ id, from: before.specs.get(id), to: after.specs.get(id) }))
    .filter(({ from, to }) => from?.version !== to?.version)
    .map(({ id, from, to }) => ({ id, ...(from ? { from } : {}), ...(to ? { to } : {}) }));
}

/**
 * The steps of a deployment; the actions in a step run in parallel. Stops removed apps, starts new apps with zero
 * instances, then scales or restarts each app after its dependencies.
 */
export function planSteps(changes: readonly AppChange[], target: Root): Action[][] {
  const stops = changes.filter(({ to }) => to === undefined);
  const starts = changes.filter(({ from }) => from === undefined);
  const remaining = changes.flatMap(({ id, to }) => (to ? id : []));
  const { levels } = dependencyLevels(dependenciesOf(target, remaining));
  const byId = new Map(changes.map((change) => [change.id, change]));
  const action = (kind: Action["kind"], id: string): Action => {
    const { from, to } = byId.get(id) ?? {};
    const spec = to ?? from;
    return { kind, id, isPod: spec !== undefined && isPod(spec) };
  };
  return [
    stops.map(({ id }) => action("Stop", id)),
    starts.map(({ id }) => action("Start", id)),
    ...levels.map((level) => level.map((id) => action(isReplaced(byId.get(id)) ? "Restart" : "Scale", id))),
  ].filter((step) => step.length > 0);
}

function isReplaced({ from, to }: Partial<AppChange> = {}): boolean {
  return from !== undefined && to !== undefined && configVersion(from) !== configVersion(to);
}
