import { isDeepStrictEqual } from "node:util";
import { isPending } from "@drover/lib/marathon/canary";
import type { AppCanary, Canary, CanarySettings } from "@drover/lib/marathon/canary-types";
import { ApiError, unknown } from "@drover/lib/marathon/model/api-error";
import { configVersion, isConfigChange } from "@drover/lib/marathon/model/app-change";
import { blockVolumesOf, contestedVolume } from "@drover/lib/marathon/model/block-volumes";
import type { Draft } from "@drover/lib/marathon/model/change-preparation";
import { dependenciesOf } from "@drover/lib/marathon/model/dependencies";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { appPorts } from "@drover/lib/marathon/model/ports";
import { isResident } from "@drover/lib/marathon/model/residency";
import { appOf, type Root } from "@drover/lib/marathon/model/root";
import { isPod, type RunSpec, type Unversioned, unversioned } from "@drover/lib/marathon/model/run-spec";
import { secretProblems } from "@drover/lib/marathon/model/secrets";
import type { AppDefinition, TaskFailure } from "@drover/lib/marathon/types";
import { changesBetween } from "../deployments/plan";
import type { Candidate, StoredCanary } from "../state/store";
import { RunningCanary } from "./canary";
import type { LeaderContext } from "./context";
import type { Change, DeploymentManager } from "./deployment-manager";
import type { InstanceTracker } from "./instance-tracker";
import type { Proxies } from "./proxies";

interface Context extends LeaderContext {
  readonly deployments: DeploymentManager;
  readonly proxies: Proxies;
  readonly tracker: InstanceTracker;
}

/** Ended canaries are kept for the clients that are waiting for them. */
const keptEnded = 20;

/** How long an app shows its failed canary. */
const failureShownMs = 24 * 3_600_000;

type Ending = Pick<StoredCanary, "outcome" | "reason" | "failedTask">;

/**
 * Runs instances of new definitions beside those of the desired state, which stays unchanged until the promotion. The
 * leader removes a bad canary by itself, but only a client promotes one, so an interrupted release keeps the old version.
 */
export class CanaryManager {
  /** By version, oldest first. */
  private readonly all = new Map<string, RunningCanary>();
  /** The newest canary of each app. */
  private readonly byApp = new Map<string, RunningCanary>();

  constructor(private readonly context: Context) {}

  /** Loads the previous leader's canaries. Call this before their instances are restored. */
  restore(stored: readonly StoredCanary[]): void {
    for (const record of stored) {
      this.context.state.clock.observe(record.version);
      this.add(new RunningCanary(record, this.context));
    }
  }

  list(): Canary[] {
    return [...this.all.values()].map((canary) => canary.describe());
  }

  /** @throws ApiError 404 */
  describe(version: string): Canary {
    return this.find(version).describe();
  }

  /** An app's pending canary, or the one that has recently failed against its current configuration. */
  ofApp(app: AppDefinition): AppCanary | undefined {
    const canary = this.byApp.get(app.id);
    const candidate = canary?.candidateOf(app.id);
    if (!canary || candidate?.base.configVersion !== configVersion(app)) return undefined;
    const isRecent = Date.now() - Date.parse(canary.record.endedAt ?? "") < failureShownMs;
    return isPending(canary) || (canary.state === "failed" && isRecent) ? canary.describeApp(candidate) : undefined;
  }

  /** The definition and the number of the canary instances that an app should have. */
  targetOf(appId: string): AppDefinition | undefined {
    return this.byApp.get(appId)?.targetOf(appId);
  }

  /** Whether an app's canary instances must wait for those of a dependency. */
  mustWait(appId: string): boolean {
    return this.byApp.get(appId)?.dependencyOf(appId) !== undefined;
  }

  /**
   * Starts a canary for a change of existing apps. An equal canary continues, and any other of these apps is cancelled.
   * @returns undefined if the change replaces no instance
   * @throws ApiError 422 for an invalid change, and 409 for an app that cannot have a canary
   */
  start(change: Change, settings: CanarySettings, isDryRun: boolean): Promise<Canary | undefined> {
    const { state, deployments, store, framework, interest } = this.context;
    return deployments.serialize(async () => {
      const version = state.clock.next();
      const target = deployments.prepare(change, version);
      const changed = changesBetween(state.root, target).flatMap(({ from, to }) =>
        from && to && !isPod(to) ? this.candidate(from, to, settings) : [],
      );
      const tried = changed.flatMap(({ app, canaries }) => (canaries > 0 ? app.id : []));
      if (tried.length === 0) return undefined;
      const dependencies = dependenciesOf(target, tried);
      const candidates = changed.map((each) => ({ ...each, after: [...(dependencies.get(each.app.id) ?? [])] }));
      const record: StoredCanary = { version, settings, candidates };
      const others = new Set(candidates.flatMap(({ app }) => this.byApp.get(app.id) ?? []).filter(isPending));
      const same = [...others].find((other) => isSameRelease(other.record, record));
      const canary = same ?? new RunningCanary(record, this.context);
      if (same && !isDryRun) {
        same.resume(settings);
        await this.save(same.record);
      }
      if (same || isDryRun) return canary.describe();
      await this.save(record);
      await Promise.all([...others].map((other) => this.end(other, replacedByNewer)));
      this.add(canary);
      framework.addRoles(candidates.map(({ app }) => app.role));
      interest.refresh();
      this.announce(canary);
      for (const ended of [...this.all.values()].filter((each) => !isPending(each)).slice(0, -keptEnded)) {
        this.forget(ended);
        await store.removeCanary(ended.record.version);
      }
      return canary.describe();
    });
  }

  /** Deploys the new definitions. An app that was scaled meanwhile keeps its number of instances. Idempotent. */
  async promote(version: string, force: boolean): Promise<Canary> {
    const canary = this.find(version);
    const change = (root: Root): Draft => {
      if (canary.state === "promoted") return root;
      if (!isPending(canary)) throw new ApiError(409, `the canary was removed: ${canary.record.reason}`);
      if (canary.state === "starting") throw new ApiError(409, "the canary is not up yet");
      const { enable_features: features, secrets_key: secretsKey } = this.context.settings;
      const hasLostSecrets = ({ app }: Candidate): boolean =>
        secretProblems(app.secrets, { "/env": app.env }, { features, secretsKey }).length > 0;
      if (canary.record.candidates.some(hasLostSecrets))
        throw new ApiError(409, "its secrets were sealed with a key that has been rotated since. Deploy it again");
      canary.isPromoting = true;
      const specs = new Map<string, Unversioned | RunSpec>(root.specs);
      for (const { app, base } of canary.record.candidates) {
        const { instances } = root.specs.get(app.id) ?? base;
        specs.set(app.id, { ...unversioned(app), instances: instances === base.instances ? app.instances : instances });
      }
      return { specs, groups: root.groups };
    };
    try {
      if (canary.state !== "promoted") await this.context.deployments.deploy(change, { force });
    } finally {
      canary.isPromoting = false;
    }
    return canary.describe();
  }

  /** Removes a canary's instances. For a failed canary, it only clears the failure from its apps. Idempotent. */
  cancel(version: string): Promise<Canary> {
    return this.context.deployments.serialize(async () => {
      const canary = this.find(version);
      if (canary.state === "promoted") throw new ApiError(409, "the canary has already been promoted");
      await this.end(canary, { outcome: "cancelled", reason: canary.record.reason ?? "it was rolled back" });
      return canary.describe();
    });
  }

  /**
   * Ends the canaries whose apps have changed. An app that now has the new definition keeps the canary's instances. Call
   * this right after each change of the desired state, before its deployment can launch or kill a task.
   */
  reconcile(): void {
    const { state, tracker, watch } = this.context;
    for (const canary of [...this.all.values()].filter(isPending)) {
      const { candidates } = canary.record;
      const changed = candidates.filter((each) => changeOf(each, appOf(state.root, each.app.id)));
      const [first] = changed;
      if (first === undefined) {
        // The previous leader may have stored a newer canary without cancelling this one.
        if (candidates.some(({ app }) => this.byApp.get(app.id) !== canary)) watch(this.end(canary, replacedByNewer));
        continue;
      }
      const promoted = candidates.flatMap(({ app }) => {
        const current = appOf(state.root, app.id);
        return current && !isConfigChange(app, current) ? current : [];
      });
      const adopted = promoted.flatMap((app) => canary.instancesOf(app.id).map((each) => tracker.adopt(each, app)));
      const reason = `${first.app.id.slice(1)} was ${changeOf(first, appOf(state.root, first.app.id))} meanwhile`;
      const deploymentId = state.deploymentsOf(first.app.id)[0]?.id;
      const ending: Partial<StoredCanary> =
        promoted.length === candidates.length
          ? { outcome: "promoted", deploymentId }
          : { outcome: "cancelled", reason };
      watch(this.end(canary, ending, Promise.all(adopted)));
    }
  }

  tick(nowMs: number): void {
    for (const canary of this.all.values()) {
      if (!isPending(canary) || canary.isPromoting) continue;
      const result = canary.check(nowMs);
      if (result === "passed") {
        canary.record = { ...canary.record, outcome: "passed" };
        this.announce(canary);
        this.context.watch(this.save(canary.record));
      } else if (result) this.context.watch(this.end(canary, { outcome: "failed", ...result }));
    }
  }

  /** Fails the canary of a task that has exited, or was killed by a check. */
  async taskFailed({ appId, version, taskId, host }: Instance, { message, state }: TaskFailure): Promise<void> {
    const canary = this.all.get(version);
    if (!canary || !isPending(canary) || canary.isPromoting) return;
    const reason = `a task of ${appId.slice(1)} failed: ${message || state}`;
    await this.end(canary, { outcome: "failed", reason, failedTask: { taskId, host } });
  }

  private candidate(from: RunSpec, app: AppDefinition, settings: CanarySettings): Candidate {
    const { state, instances } = this.context;
    const base = { configVersion: configVersion(from), instances: from.instances };
    const isBeingCreated = state
      .deploymentsOf(app.id)
      .some((each) => !each.hasFinished(app.id) && each.changes.some((one) => one.id === app.id && !one.from));
    if (!isConfigChange(app, from) || from.instances === 0 || app.instances === 0 || isBeingCreated)
      return { app, base, canaries: 0 };
    const name = app.id.slice(1);
    const obstacle = obstacleToOverlap(from, app);
    if (obstacle) throw new ApiError(409, `${name} cannot have a canary: ${obstacle}`);
    const isOutdated = (each: Instance) =>
      each.goal === "run" && !each.isCanary && each.configVersion !== base.configVersion;
    if (instances.ofApp(app.id).some(isOutdated))
      throw new ApiError(409, `${name} cannot have a canary yet: its previous rollout has not finished`);
    // An app without ports gets no share of requests, and may be a migration that must not run twice at once.
    const most = appPorts(app).length > 0 ? Infinity : app.instances;
    return { app, base, canaries: Math.min(settings.instances, most) };
  }

  private add(canary: RunningCanary): void {
    const { version, candidates } = canary.record;
    this.all.set(version, canary);
    for (const { app, canaries } of candidates) {
      this.byApp.set(app.id, canary);
      if (!isPending(canary) || canaries === 0) continue;
      this.context.definitions.add(app);
      this.context.proxies.startCounting(version, app.id);
    }
  }

  private forget(canary: RunningCanary): void {
    this.all.delete(canary.record.version);
    for (const [id, newest] of this.byApp) if (newest === canary) this.byApp.delete(id);
  }

  /** The controller stops the instances. @param first is stored before the ending, which a new leader would not repeat */
  private async end(canary: RunningCanary, ending: Ending, first?: Promise<unknown>): Promise<void> {
    const { proxies, queue, log } = this.context;
    const { version } = canary.record;
    const candidates = canary.record.candidates.map((each) => ({
      ...each,
      traffic: each.traffic ?? proxies.trafficOf(version, each.app.id),
    }));
    canary.record = { ...canary.record, ...ending, candidates, endedAt: new Date().toISOString() };
    for (const { app } of candidates) {
      proxies.stopCounting(version, app.id);
      if (this.byApp.get(app.id) === canary) queue.setPending(app, 0, true);
    }
    log.info({ version, outcome: ending.outcome, reason: ending.reason }, "a canary has ended");
    this.announce(canary);
    await first;
    await this.save(canary.record);
  }

  private announce({ record: { version, candidates }, state }: RunningCanary): void {
    for (const { app } of candidates)
      this.context.events.publish("canary_changed_event", { appId: app.id, version, state });
    this.context.controller.advanceSoon();
  }

  private save(record: StoredCanary): Promise<void> {
    return this.context.store.saveCanary(record).catch((error: Error) => {
      // Only a new leader can find out whether the write succeeded.
      if (!(error instanceof ApiError)) this.context.watch(Promise.reject(error));
      throw error;
    });
  }

  private find(version: string): RunningCanary {
    const canary = this.all.get(version);
    if (canary === undefined) throw unknown(`Canary '${version}' does not exist`);
    return canary;
  }
}

const replacedByNewer: Ending = { outcome: "cancelled", reason: "a newer canary replaced it" };

/** Why two versions of an app must not run at the same time. */
function obstacleToOverlap(old: RunSpec, app: AppDefinition): string | undefined {
  if (isResident(old) || isResident(app)) return "two versions cannot share its persistent volume";
  if (contestedVolume(app, old) || blockVolumesOf(app).length > 0) return "two versions cannot share its block volume";
  return app.labels.MARATHON_SINGLE_INSTANCE_APP === "true"
    ? "it has the label MARATHON_SINGLE_INSTANCE_APP"
    : undefined;
}

/** What happened to an app since its canary started, if that ends the canary. Scaling does not. */
function changeOf({ base }: Candidate, current: AppDefinition | undefined): string | undefined {
  if (current === undefined) return "removed";
  if (configVersion(current) !== base.configVersion) return "changed or restarted";
  return current.instances === 0 && base.instances > 0 ? "stopped" : undefined;
}

function isSameRelease(a: StoredCanary, b: StoredCanary): boolean {
  const essence = ({ settings, candidates }: StoredCanary) => [
    settings.watchSeconds,
    new Map(candidates.map(({ app, canaries }) => [app.id, [JSON.parse(JSON.stringify(unversioned(app))), canaries]])),
  ];
  return isDeepStrictEqual(essence(a), essence(b));
}
