import { contestedVolume } from "@drover/lib/marathon/model/block-volumes";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition, UpgradeStrategy } from "@drover/lib/marathon/types";
import { zoneOf } from "../placement/spreading";

/** A non-terminal task, as a deployment sees it. */
export interface TaskView {
  instance: Instance;
  /** Runs the app's current configuration. */
  isUpToDate: boolean;
  /** Running, and passing any health and readiness checks. */
  isServing: boolean;
  /** Counts towards `instances`: not being killed, and not unreachable for too long. */
  isCounted: boolean;
}

/** The next launches and kills for an app. */
export interface InstanceChanges {
  launch: number;
  kill: Instance[];
  /** Nothing is left to do or to wait for. */
  isDone: boolean;
}

type KillSelection = AppDefinition["killSelection"];

/**
 * Scales an app to its instance count, regardless of the tasks' configuration.
 * @param since only tasks staged since this time must be serving before the step is done
 * @param failedCount instances whose task ran and then failed; they count as deployed
 */
export function planScale(
  app: Pick<AppDefinition, "instances" | "killSelection">,
  tasks: readonly TaskView[],
  since: string,
  failedCount = 0,
): InstanceChanges {
  const counted = tasks.filter((task) => task.isCounted);
  const surplus = selectForKill(counted, app.killSelection, counted.length - app.instances);
  const isStopping = tasks.some((task) => task.instance.goal === "stop");
  const serving = counted.filter((task) => task.isServing || task.instance.stagedAt < since).length;
  return {
    launch: Math.max(0, app.instances - counted.length),
    kill: surplus.map((task) => task.instance),
    isDone: surplus.length === 0 && serving + failedCount >= app.instances && !isStopping,
  };
}

/**
 * One step of a rolling upgrade: kills old tasks down to the minimum health, and launches new ones up to the capacity.
 * It depends only on the current tasks, so it resumes after a leader failover.
 */
export function planUpgrade(
  app: Pick<AppDefinition, "instances" | "killSelection" | "upgradeStrategy" | "residency">,
  tasks: readonly TaskView[],
  failedCount = 0,
): InstanceChanges {
  const { instances, killSelection } = app;
  const { minimumHealthy, capacity } = upgradeLimits(instances, app.upgradeStrategy, app.residency !== undefined);
  const fresh = tasks.filter((task) => task.isUpToDate && task.isCounted);
  const old = tasks.filter((task) => !task.isUpToDate && task.instance.goal === "run");
  const serving = fresh.filter((task) => task.isServing).length;
  const keep = Math.max(0, minimumHealthy - serving);
  const kill = [
    ...selectForKill(old, killSelection, old.length - keep),
    ...selectForKill(fresh, killSelection, fresh.length - instances),
  ];
  const hasOld = tasks.some((task) => !task.isUpToDate);
  return {
    launch: Math.max(0, Math.min(instances - fresh.length, capacity - tasks.length)),
    kill: kill.map((task) => task.instance),
    isDone: !hasOld && fresh.length <= instances && serving + failedCount >= instances,
  };
}

/**
 * Adjusts an app's upgrade strategy for block volumes. The new task cannot overlap with the old one, so no old task is
 * kept for minimum health. The new task is queued at once, and waits there for the volume.
 */
export function deployable(app: RunSpec): RunSpec {
  if (contestedVolume(app, app) === undefined) return app;
  const upgradeStrategy = { minimumHealthCapacity: 0, maximumOverCapacity: 1 };
  return { ...app, instances: Math.min(app.instances, 1), upgradeStrategy };
}

/** Kills all tasks of an app. */
export function planStop(tasks: readonly TaskView[]): InstanceChanges {
  const running = tasks.filter((task) => task.instance.goal === "run");
  return { launch: 0, kill: running.map((task) => task.instance), isDone: tasks.length === 0 };
}

/**
 * The minimum serving and maximum total tasks during an upgrade. If they are equal, the upgrade could not progress, so
 * one extra task is allowed. A resident app must reuse its volume, and may have one task fewer instead.
 */
export function upgradeLimits(
  instances: number,
  { minimumHealthCapacity, maximumOverCapacity }: UpgradeStrategy,
  isResident = false,
): { minimumHealthy: number; capacity: number } {
  const minimumHealthy = Math.ceil(instances * minimumHealthCapacity);
  const capacity = Math.floor(instances * (1 + maximumOverCapacity));
  if (minimumHealthy !== capacity) return { minimumHealthy, capacity };
  return isResident ? { minimumHealthy: minimumHealthy - 1, capacity } : { minimumHealthy, capacity: capacity + 1 };
}

/** Picks `count` tasks to kill: those not serving first, then by age. A zone's last serving task is picked last. */
function selectForKill(tasks: readonly TaskView[], selection: KillSelection, count: number): TaskView[] {
  if (count <= 0) return [];
  const age = (task: TaskView) => task.instance.startedAt ?? task.instance.stagedAt;
  const direction = selection === "YOUNGEST_FIRST" ? -1 : 1;
  const ordered = [...tasks].sort(
    (a, b) => Number(a.isServing) - Number(b.isServing) || direction * (age(a) < age(b) ? -1 : Number(age(a) > age(b))),
  );
  const lastByZone = new Map(ordered.filter((task) => task.isServing).map((task) => [zoneOf(task.instance), task]));
  const spared = new Set(lastByZone.values());
  return ordered.sort((a, b) => Number(spared.has(a)) - Number(spared.has(b))).slice(0, count);
}
