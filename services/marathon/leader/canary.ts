import { describeTraffic, hasTooManyErrors, isPending } from "@drover/lib/marathon/canary";
import type { AppCanary, Canary, CanaryMember, CanarySettings, CanaryState } from "@drover/lib/marathon/canary-types";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { AppDefinition } from "@drover/lib/marathon/types";
import { noSlaveFits } from "@drover/lib/verdict/service-verdict";
import type { Candidate, StoredCanary } from "../state/store";
import type { LeaderContext } from "./context";
import type { Proxies } from "./proxies";

interface Context extends LeaderContext {
  readonly proxies: Proxies;
}

/** The outcome of a check that ends the canary. */
export type Failure = Required<Pick<Canary, "reason">> & Pick<Canary, "failedTask">;

/** One canary: its instances, and the watch over them. A new leader starts the watch time again. */
export class RunningCanary {
  /** Set while its promotion is being stored, which a failure can no longer prevent. */
  isPromoting = false;
  private upSinceMs: number | undefined;
  /** The time in which not all instances were up. It adds up, so that a flapping canary fails too. */
  private downMs = 0;
  /** The apps that have been up. Each gives those that depend on it the whole timeout. */
  private readonly started = new Set<string>();
  private passedAtMs: number | undefined;
  private checkedAtMs = Date.now();

  constructor(
    public record: StoredCanary,
    private readonly context: Context,
  ) {}

  get state(): CanaryState {
    return this.record.outcome ?? (this.upSinceMs === undefined ? "starting" : "watching");
  }

  /** The new definition of an app, with the number of its canary instances. Undefined once the canary has ended. */
  targetOf(appId: string): AppDefinition | undefined {
    const candidate = this.candidateOf(appId);
    return candidate && isPending(this) ? { ...candidate.app, instances: candidate.canaries } : undefined;
  }

  candidateOf(appId: string): Candidate | undefined {
    return this.record.candidates.find(({ app }) => app.id === appId);
  }

  instancesOf(appId: string): Instance[] {
    const isOwn = ({ isCanary, version, goal }: Instance) =>
      isCanary && version === this.record.version && goal === "run";
    return this.context.instances.ofApp(appId).filter(isOwn);
  }

  /** The first dependency of an app whose canary instances are not all up. */
  dependencyOf(appId: string): string | undefined {
    return this.candidateOf(appId)?.after?.find((id) => this.upOf(id) < (this.candidateOf(id)?.canaries ?? 0));
  }

  /** Continues for a client that has requested the same release. */
  resume(settings: CanarySettings): void {
    this.record = { ...this.record, settings };
    this.passedAtMs = undefined;
  }

  /** @returns "passed" when the watch time has just ended well */
  check(nowMs: number): Failure | "passed" | undefined {
    const { version, settings, outcome, candidates } = this.record;
    const { proxies } = this.context;
    const members = candidates.filter(({ canaries }) => canaries > 0).map((each) => this.member(each));
    const nameIn = ({ id }: CanaryMember): string => (members.length > 1 ? `${id.slice(1)}: ` : "");
    const down = members.find(({ id, waitingFor }) => waitingFor !== undefined && !this.dependencyOf(id));
    for (const { id, waitingFor } of members) {
      if (waitingFor !== undefined || this.started.has(id)) continue;
      this.started.add(id);
      this.downMs = 0;
    }
    if (down) this.downMs += nowMs - this.checkedAtMs;
    else if (outcome === "passed") this.downMs = 0;
    this.checkedAtMs = nowMs;
    this.upSinceMs = down ? undefined : (this.upSinceMs ?? nowMs);
    const isDue = outcome === undefined && nowMs - (this.upSinceMs ?? Infinity) >= settings.watchSeconds * 1000;
    const worse = members.find(({ traffic }) => hasTooManyErrors(traffic, isDue));
    if (worse) return this.failure(`${nameIn(worse)}${describeTraffic(worse.traffic)}`, this.instancesOf(worse.id)[0]);
    if (down && this.downMs > settings.timeoutSeconds * 1000) {
      const reason = `${nameIn(down)}not up after ${settings.timeoutSeconds} s: ${down.waitingFor}`;
      return this.failure(reason, this.notServing(down.id)[0]);
    }
    if (outcome === "passed") this.passedAtMs ??= nowMs;
    const { promoteWithinSeconds = Infinity } = settings;
    if (nowMs - (this.passedAtMs ?? nowMs) > promoteWithinSeconds * 1000)
      return { reason: `it had passed, but its command did not promote it within ${promoteWithinSeconds} s` };
    if (!isDue) return undefined;
    // Without reports, errors would pass as an absence of requests.
    if (!proxies.areExpected || members.every(({ id }) => proxies.hasCounted(version, id))) return "passed";
    const isLate = nowMs - (this.upSinceMs ?? nowMs) > (settings.watchSeconds + settings.timeoutSeconds) * 1000;
    return isLate ? { reason: "no proxy has reported its requests; see: drover status" } : undefined;
  }

  describe(): Canary {
    const { candidates, deploymentId } = this.record;
    return { ...this.progress(), apps: candidates.map((each) => this.member(each)), deploymentId };
  }

  describeApp(candidate: Candidate): AppCanary {
    const { id: _, ...member } = this.member(candidate);
    return { ...this.progress(), ...member };
  }

  private progress(): Omit<Canary, "apps"> {
    const { version, reason, failedTask, settings } = this.record;
    const { state, upSinceMs = 0 } = this;
    const watchEndsAt = state === "watching" ? new Date(upSinceMs + settings.watchSeconds * 1000) : undefined;
    return { version, state, reason, failedTask, watchEndsAt: watchEndsAt?.toISOString() };
  }

  private member({ app, canaries: instances, traffic }: Candidate): CanaryMember {
    const { id } = app;
    const up = this.upOf(id);
    return {
      ...{ id, image: app.container?.docker?.image, instances, up },
      ...(isPending(this) && up < instances && { waitingFor: this.waitOf(app) }),
      traffic: traffic ?? this.context.proxies.trafficOf(this.record.version, id),
    };
  }

  private upOf(appId: string): number {
    return this.instancesOf(appId).length - this.notServing(appId).length;
  }

  private notServing(appId: string): Instance[] {
    return this.instancesOf(appId).filter((instance) => !this.context.controller.isServing(instance));
  }

  private waitOf(app: AppDefinition): string {
    const { queue, health } = this.context;
    const [instance] = this.notServing(app.id);
    if (instance === undefined) {
      const dependency = this.dependencyOf(app.id);
      if (dependency) return `waiting for the canary of ${dependency.slice(1)}`;
      const declined = queue.declinedFor(app);
      return declined.length > 0 ? noSlaveFits(app, declined) : "waiting for an offer";
    }
    if (instance.state === "TASK_UNREACHABLE") return "its slave cannot be reached";
    if (instance.state !== "TASK_RUNNING") return "waiting for its task to start";
    const failed = health.results(instance.id).find(({ alive }) => !alive);
    if (failed) return `its health check fails: ${failed.lastFailureCause}`;
    const isUnchecked = app.healthChecks.length > 0 && health.isHealthy(instance.id) !== true;
    return isUnchecked ? "awaiting the first successful health check" : "awaiting the readiness check";
  }

  private failure(reason: string, instance: Instance | undefined): Failure {
    return { reason, ...(instance && { failedTask: { taskId: instance.taskId, host: instance.host } }) };
  }
}
