import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { ApiError, unknown } from "@drover/lib/marathon/model/api-error";
import { configVersion } from "@drover/lib/marathon/model/app-change";
import { type ChangeRules, type Draft, prepareChange } from "@drover/lib/marathon/model/change-preparation";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { commonGroup, isWithin } from "@drover/lib/marathon/model/path-id";
import { type GroupInfo, type Root, withAncestors, withoutSpec, withSpec } from "@drover/lib/marathon/model/root";
import type { HistoryRecord } from "@drover/lib/marathon/stored-data";
import type { DeploymentAction, DeploymentResult } from "@drover/lib/marathon/types";
import { type AppChange, actionView, changesBetween, planSteps } from "../deployments/plan";
import { RunningDeployment } from "../deployments/running-deployment";
import type { StoredDeployment } from "../state/store";
import type { LeaderContext } from "./context";
import type { InstanceTracker } from "./instance-tracker";
import type { ReleaseList } from "./release-list";

interface Context extends LeaderContext {
  readonly releases: ReleaseList;
  readonly tracker: InstanceTracker;
  readonly canaries: { reconcile(): void };
}

export interface DeployOptions {
  /** Cancels conflicting deployments instead of failing with 409. */
  force?: boolean;
  /** Tasks to kill as part of this deployment. */
  kill?: readonly Instance[];
  /** Destroys the persistent volumes of the apps that the change removes. Only a request to delete them sets this. */
  destroyVolumes?: boolean;
}

/** Computes the requested state from the current one and the new version. Throws ApiError to reject the change. */
export type Change = (root: Root, version: string) => Draft;

/** Applies changes to the desired state one at a time, and starts their deployments. */
export class DeploymentManager {
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly context: Context) {}

  private get rules(): ChangeRules {
    const { local_port_min: first, local_port_max: last, mesos_role: defaultRole } = this.context.settings;
    return { servicePorts: { first, last }, defaultRole, confinement: this.context.settings, strictValidation: true };
  }

  /** @throws ApiError 422 for an invalid change, 409 if an app is locked, 403 if too many deployments are running */
  deploy(change: Change, options: DeployOptions = {}): Promise<DeploymentResult> {
    return this.serialize(() => this.start(change, options));
  }

  /** A dry run: the steps that the change would take. */
  plan(change: Change): { actions: DeploymentAction[] }[] {
    const { state } = this.context;
    const after = this.prepare(change, state.clock.next());
    return planSteps(changesBetween(state.root, after), after).map((actions) => ({ actions: actions.map(actionView) }));
  }

  /** The state after a change, which is not applied. @throws ApiError 422 */
  prepare(change: Change, version: string): Root {
    const { root } = this.context.state;
    return prepareChange(root, change(root, version), version, this.rules);
  }

  /** Cancels a deployment and starts another that restores the previous state. */
  rollBack(id: string): Promise<DeploymentResult> {
    return this.serialize(() => {
      const { changes, version } = this.find(id);
      const record = this.context.store.recordAt(version);
      return this.start((root) => rolledBack(root, changes, record?.groups ?? []), { force: true });
    });
  }

  /** Cancels a deployment without rolling it back. */
  cancel(id: string): Promise<void> {
    return this.serialize(async () => {
      const deployment = this.find(id);
      this.drop(deployment);
      await this.context.store.endDeployment(deployment);
      this.context.controller.advanceSoon();
    });
  }

  /** Removes a finished deployment from the store. Serialized, because the next one may recreate a removed app. */
  end(deployment: RunningDeployment): Promise<void> {
    return this.serialize(() => this.context.store.endDeployment(deployment));
  }

  /** Resumes the previous leader's deployments. */
  resume(deployments: readonly StoredDeployment[]): void {
    const { state } = this.context;
    for (const stored of deployments) {
      state.clock.observe(stored.version);
      state.deployments.set(stored.id, new RunningDeployment(stored, state.root));
    }
  }

  /** Withdraws the release requests of apps that exist again, and still have their instances. */
  async keepVolumesOf(appIds: readonly string[]): Promise<void> {
    const { instances, releases } = this.context;
    await Promise.all(appIds.flatMap((id) => instances.ofApp(id)).map(({ id }) => releases.cancel(id)));
  }

  private async destroyVolumesOf(appIds: readonly string[]): Promise<void> {
    const { instances, releases } = this.context;
    const resident = appIds.flatMap((id) => instances.ofApp(id)).filter(({ volumes }) => volumes !== undefined);
    await Promise.all(resident.map((instance) => releases.request(instance)));
  }

  private async start(change: Change, options: DeployOptions): Promise<DeploymentResult> {
    const { state, events } = this.context;
    const version = state.clock.next();
    try {
      return await this.startVersion(version, change, options);
    } catch (error) {
      events.publish("group_change_failed", { groupId: "/", version, reason: (error as Error).message });
      throw error;
    }
  }

  private async startVersion(
    version: string,
    change: Change,
    { force = false, kill = [], destroyVolumes = false }: DeployOptions,
  ): Promise<DeploymentResult> {
    const { state, store, framework, definitions, tracker, controller, canaries, events, watch } = this.context;
    const before = state.root;
    const after = this.prepare(change, version);
    const changes = changesBetween(before, after);
    const conflicts = this.conflictsWith(changes, force);
    const stored = { id: randomUUID(), version, changes };
    const cancelled = conflicts.map((each) => each.id);
    const persist = async (): Promise<void> => {
      await store.beginDeployment(stored, before, after, cancelled);
      await this.keepVolumesOf(changes.flatMap(({ id, from }) => (from ? [] : id)));
      if (destroyVolumes) await this.destroyVolumesOf(changes.flatMap(({ id, to }) => (to ? [] : id)));
    };
    await persist().catch((error: Error) => {
      // Only a new leader can find out whether the write succeeded.
      if (!(error instanceof ApiError)) watch(Promise.reject(error));
      throw error;
    });
    state.root = after;
    framework.addRoles([...after.specs.values()].map(({ role }) => role));
    for (const conflict of conflicts) this.drop(conflict);
    for (const { to } of changes) if (to) definitions.add(to);
    // A cancelled deployment never finishes, so nothing else drops its definitions.
    if (conflicts.length > 0) for (const { id } of changes) controller.prune(id);
    for (const instance of kill) watch(tracker.retire(instance));
    const deployment = new RunningDeployment(stored, after);
    state.deployments.set(deployment.id, deployment);
    canaries.reconcile();
    events.publish("group_change_success", { groupId: commonGroup(changes.map(({ id }) => id)), version });
    this.publishHealthChecks(changes);
    controller.announceStep(deployment);
    controller.advanceSoon();
    return { version, deploymentId: deployment.id };
  }

  private conflictsWith(changes: readonly AppChange[], force: boolean): RunningDeployment[] {
    const running = [...this.context.state.deployments.values()];
    const conflicts = running.filter((deployment) => changes.some(({ id }) => deployment.affects(id)));
    if (conflicts.length > 0 && !force) {
      throw new ApiError(409, {
        message:
          "App is locked by one or more deployments. Override with the option '?force=true'. View details at '/v2/deployments/<DEPLOYMENT_ID>'.",
        deployments: conflicts.map(({ id }) => ({ id })),
      });
    }
    const limit = this.context.settings.max_running_deployments;
    if (running.length - conflicts.length >= limit) {
      const message = `Max number (${limit}) of running deployments is achieved. Wait for existing deployments to complete or cancel one`;
      throw new ApiError(
        403,
        `${message} using force=true parameter. You can increase max deployment number by using --max_running_deployments parameter.`,
      );
    }
    return conflicts;
  }

  private drop(deployment: RunningDeployment): void {
    const isRunning = this.context.state.deployments.delete(deployment.id);
    if (!isRunning) return;
    const { events } = this.context;
    const plan = deployment.plan();
    events.publish("deployment_step_failure", { plan, currentStep: deployment.currentStep() });
    events.publish("deployment_failed", { id: deployment.id, plan, reason: "cancelled" });
  }

  private publishHealthChecks(changes: readonly AppChange[]): void {
    for (const { from, to } of changes) {
      if (to === undefined || (from && configVersion(from) === configVersion(to))) continue;
      for (const healthCheck of to.healthChecks) {
        this.context.events.publish("add_health_check_event", { appId: to.id, version: to.version, healthCheck });
      }
    }
  }

  private find(id: string): RunningDeployment {
    const deployment = this.context.state.deployments.get(id);
    if (deployment === undefined) throw unknown(`DeploymentPlan ${id} does not exist`);
    return deployment;
  }

  /** Runs work that reads the desired state between two changes. */
  serialize<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.catch(() => {}).then(work);
    this.last = result;
    return result;
  }
}

/**
 * Reverts a deployment's apps, and those of its groups that were not changed since. A group that the deployment created
 * is removed only if it is empty.
 */
export function rolledBack(root: Root, changes: readonly AppChange[], groupChanges: HistoryRecord["groups"]): Root {
  const own = groupChanges.filter(({ id, to }) => isDeepStrictEqual(root.groups.get(id), to));
  const restored = own.flatMap(({ from }) => from ?? []);
  const created = own.flatMap(({ id, from }) => (from ? [] : id));
  const groups = restored.reduce(withGroup, root.groups);
  const innermostFirst = created.sort((a, b) => b.length - a.length);
  return innermostFirst.reduce(withoutEmptyGroup, changes.reduce(withoutChange, { ...root, groups }));
}

/** Restores the previous definition with its version, so that tasks still running it are up to date again. */
function withoutChange(root: Root, { id, from }: AppChange): Root {
  return from ? withSpec(root, from) : withoutSpec(root, id);
}

function withGroup(groups: Root["groups"], group: GroupInfo): Root["groups"] {
  return new Map(withAncestors(groups, group.id, group.version)).set(group.id, group);
}

function withoutEmptyGroup(root: Root, id: string): Root {
  const others = [...root.specs.keys(), ...root.groups.keys()].filter((each) => each !== id);
  if (others.some((each) => isWithin(each, id))) return root;
  return { ...root, groups: new Map([...root.groups].filter(([each]) => each !== id)) };
}
