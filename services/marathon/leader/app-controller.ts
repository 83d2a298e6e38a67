import { configVersion } from "@drover/lib/marathon/model/app-change";
import { contestedVolume } from "@drover/lib/marathon/model/block-volumes";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { VolumeHolder } from "@drover/lib/marathon/types";
import {
  deployable,
  type InstanceChanges,
  planScale,
  planStop,
  planUpgrade,
  type TaskView,
} from "../deployments/instance-changes";
import type { Action } from "../deployments/plan";
import type { RunningDeployment } from "../deployments/running-deployment";
import type { CanaryManager } from "./canary-manager";
import type { LeaderContext } from "./context";
import type { DeploymentManager } from "./deployment-manager";
import type { InstanceTracker } from "./instance-tracker";
import type { ReleaseList } from "./release-list";
import type { SpareVolumeRequests } from "./spare-volumes";
import { isInactive } from "./timeouts";
import type { VolumeLocks } from "./volume-locks";
import type { VolumeMoves } from "./volume-moves";

interface Context extends LeaderContext {
  readonly canaries: CanaryManager;
  readonly deployments: DeploymentManager;
  readonly moves: VolumeMoves;
  readonly releases: ReleaseList;
  readonly spares: SpareVolumeRequests;
  readonly tracker: InstanceTracker;
  readonly volumeLocks: VolumeLocks;
}

/** Sorts before every timestamp. */
const beginningOfTime = "";

/** Reconciles all apps after each change: kills tasks, queues launches and advances deployments. */
export class AppController {
  private pending: NodeJS.Timeout | undefined;
  private lastPassMs = 0;

  constructor(private readonly context: Context) {}

  /** Coalesces changes into one pass. Waits as long as the last pass took, so that passes use at most half the time. */
  advanceSoon(): void {
    this.pending ??= setTimeout(() => {
      this.pending = undefined;
      const startMs = performance.now();
      this.advance();
      this.lastPassMs = performance.now() - startMs;
    }, this.lastPassMs);
  }

  close(): void {
    clearTimeout(this.pending);
  }

  private advance(): void {
    const { state, instances, queue, interest, releases, volumeLocks, moves } = this.context;
    for (const deployment of [...state.deployments.values()]) this.step(deployment);
    for (const id of new Set([...state.root.specs.keys(), ...instances.appIds()])) {
      const [deployment] = state.deploymentsOf(id);
      if (deployment === undefined || deployment.hasFinished(id)) this.maintain(id);
      // An app launches nothing before its deployment step.
      else if (deployment.actionFor(id) === undefined) this.queueLaunches(id, 0);
      this.maintainCanary(id);
    }
    const ready: string[] = [];
    for (const app of queue.ready(Date.now())) {
      const holder = volumeLocks.holderFor(app);
      if (holder) this.stopIfGivingUpVolume(holder, app);
      else ready.push(app.id);
    }
    // Only an offer shows that the agent of an unreachable task has returned under a new id.
    const stranded = instances
      .all()
      .flatMap((each) => (each.volumes && each.state === "TASK_UNREACHABLE" ? each.id : []));
    const reserving = [...moves.waiting(), ...this.context.spares.waiting()];
    interest.update([...ready, ...releases.pending(), ...reserving, ...stranded], state.deployments.size > 0);
  }

  /** Stops a task early if a later deployment step would free its volume, because that step may depend on `waiting`. */
  private stopIfGivingUpVolume({ taskId, appId }: VolumeHolder, waiting: RunSpec): void {
    const { state, instances, tracker, watch } = this.context;
    const [instance, next, [deployment]] = [
      instances.withTask(taskId),
      state.root.specs.get(appId),
      state.deploymentsOf(appId),
    ];
    if (instance?.goal !== "run" || next === undefined || deployment === undefined) return;
    const isStepAhead = deployment.actionFor(appId) === undefined && !deployment.hasFinished(appId);
    const keepsVolume = next.instances > 0 && contestedVolume(waiting, next) !== undefined;
    if (isStepAhead && !keepsVolume) watch(tracker.retire(instance));
  }

  /** Runs the current step, and advances once all its actions are done. */
  private step(deployment: RunningDeployment): void {
    const { state, events } = this.context;
    while (state.deployments.has(deployment.id)) {
      const actions = deployment.currentActions;
      const areDone = actions.map((action) => this.runAction(deployment, action));
      if (areDone.includes(false)) return;
      if (actions.length > 0) {
        const currentStep = deployment.currentStep();
        events.publish("deployment_step_success", { plan: deployment.plan(), currentStep });
      }
      deployment.step++;
      if (deployment.step >= deployment.steps.length) this.finish(deployment);
      else this.announceStep(deployment);
    }
  }

  announceStep(deployment: RunningDeployment): void {
    const currentStep = deployment.currentStep();
    this.context.events.publish("deployment_info", { plan: deployment.plan(), currentStep });
  }

  /** @returns whether the action is done */
  private runAction(deployment: RunningDeployment, { kind, id }: Action): boolean {
    const app = this.context.state.root.specs.get(id);
    if (kind === "Start") return true;
    if (kind === "Stop" || app === undefined)
      return this.apply(id, planStop([...this.views(id), ...this.views(id, true)]));
    const { version } = deployment;
    const tasks = this.views(id);
    const serving = new Set(tasks.filter(({ isServing }) => isServing).map(({ instance }) => instance.id));
    const ran = deployment.countFailed(id, serving);
    const target = deployable(app);
    const changes = kind === "Restart" ? planUpgrade(target, tasks, ran) : planScale(target, tasks, version, ran);
    return this.apply(id, changes);
  }

  /** Outside deployments, keeps an app at its instance count and stops the tasks of a removed app. */
  private maintain(id: string): void {
    const app = this.context.state.root.specs.get(id);
    const tasks = this.views(id);
    this.apply(id, app ? this.steadyStateChanges(app, tasks) : planStop(tasks));
  }

  /** Keeps an app's pending canary at its instance count, and stops the instances of any other. */
  private maintainCanary(id: string): void {
    const { canaries, queue, tracker, watch } = this.context;
    const target = canaries.targetOf(id);
    const tasks = this.views(id, true);
    const own = tasks.filter(({ instance }) => instance.version === target?.version);
    const { kill, launch } = target ? this.steadyStateChanges(target, own) : planStop([]);
    const ended = planStop(tasks.filter((task) => !own.includes(task))).kill;
    for (const instance of [...kill, ...ended]) watch(tracker.retire(instance));
    if (target) queue.setPending(target, canaries.mustWait(id) ? 0 : launch, true);
  }

  /** Instances on a draining agent are replaced like outdated ones in a rolling upgrade. */
  private steadyStateChanges(app: RunSpec, tasks: readonly TaskView[]): InstanceChanges {
    const { leaving } = this.context;
    const views = tasks.map((task) => ({ ...task, isUpToDate: !leaving.mustMove(task.instance) }));
    return views.every(({ isUpToDate }) => isUpToDate)
      ? planScale(app, tasks, beginningOfTime)
      : planUpgrade(deployable(app), views);
  }

  private apply(id: string, changes: InstanceChanges): boolean {
    const { tracker, state, watch } = this.context;
    // A removed app has no other tasks to take its traffic, so there is no point in draining.
    const isKept = state.root.specs.has(id);
    for (const instance of changes.kill) watch(isKept ? tracker.retire(instance) : tracker.stop(instance));
    this.queueLaunches(id, changes.launch);
    return changes.isDone;
  }

  private queueLaunches(id: string, count: number): void {
    const app = this.context.state.root.specs.get(id);
    if (app) {
      this.context.queue.setPending(app, count);
      return;
    }
    this.context.queue.forget(id);
    for (const instance of this.context.instances.reservedOf(id))
      this.context.watch(this.context.tracker.removeReserved(instance));
  }

  /** An app's regular tasks, or those of its canaries. */
  private views(id: string, ofCanaries = false): TaskView[] {
    const app = this.context.state.root.specs.get(id);
    const instances = this.context.instances
      .ofApp(id)
      .filter(({ state, isCanary = false }) => state !== "RESERVED" && isCanary === ofCanaries);
    return instances.map((instance) => ({
      instance,
      isUpToDate: app !== undefined && instance.configVersion === configVersion(app),
      isServing: this.isServing(instance),
      isCounted: instance.goal === "run" && !isInactive(instance, app?.unreachableStrategy, Date.now()),
    }));
  }

  /** Whether a task is running, and passes its health and readiness checks. */
  isServing(instance: Instance): boolean {
    const { definitions, health, readiness } = this.context;
    const app = definitions.of(instance);
    if (app === undefined || instance.goal !== "run") return false;
    const isReady = readiness.isReady(instance, app) !== false;
    const isHealthy = app.healthChecks.length === 0 || health.isHealthy(instance.id) === true;
    return instance.state === "TASK_RUNNING" && isHealthy && isReady;
  }

  private finish(deployment: RunningDeployment): void {
    const { state, events, deployments, watch } = this.context;
    state.deployments.delete(deployment.id);
    const removed = deployment.changes.filter(({ id }) => !state.root.specs.has(id)).map(({ id }) => id);
    for (const id of removed) this.forget(id);
    for (const { id } of deployment.changes) this.prune(id);
    events.publish("deployment_success", { id: deployment.id, plan: deployment.plan() });
    watch(deployments.end(deployment));
  }

  private forget(id: string): void {
    this.context.queue.forget(id);
    this.context.tracker.failures.delete(id);
    this.context.tracker.histories.delete(id);
    this.context.tracker.restarts.delete(id);
    this.context.events.publish("remove_health_check_event", { appId: id });
    this.context.events.publish("app_terminated_event", { appId: id });
  }

  /** Forgets the app's old definitions and launch delays. */
  prune(id: string): void {
    const current = this.context.state.root.specs.get(id);
    this.context.definitions.prune(id, current, this.context.instances.ofApp(id));
    if (current) this.context.queue.rateLimiter.keepOnly(current);
  }
}
