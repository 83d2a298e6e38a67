import { needsAny } from "@drover/lib/chronos/model/block-volumes";
import type { ActiveRun } from "@drover/lib/chronos/model/run";
import { OfferInterest } from "@drover/lib/framework/revive-offers";
import type { Logger } from "@drover/lib/log";
import type { MasterDetector } from "@drover/lib/mesos/master-detector";
import type { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import { type Event, isTerminal, type TaskStatus } from "@drover/lib/mesos/types";
import { Notifier } from "../notifications/notifier";
import type { Settings } from "../settings";
import type { Store } from "../state/store";
import { Clock } from "./clock";
import { createFramework } from "./framework";
import { JobRegistry } from "./job-registry";
import { Launcher } from "./launcher";
import { Reconciler } from "./reconciler";
import { Statistics } from "./statistics";
import { TaskTracker } from "./task-tracker";

const timeoutCheckMs = 2_000;

export interface LeaderOptions {
  settings: Settings;
  store: Store;
  detector: MasterDetector;
  log: Logger;
  /** Called when this instance can no longer lead, and a new election is needed. */
  onFatal: (reason: string) => void;
}

/** Wires together the components that run only on the leader. */
export class Leader {
  readonly registry: JobRegistry;
  readonly statistics = new Statistics();
  readonly notifier: Notifier;
  readonly tracker: TaskTracker;
  readonly launcher: Launcher;
  private readonly driver: SchedulerDriver;
  private readonly clock: Clock;
  private readonly interest: OfferInterest;
  private readonly timeoutTimer: NodeJS.Timeout;
  private readonly reconciler: Reconciler;
  private isClosed = false;

  /** Loads the stored state and starts leading. */
  static async start(options: LeaderOptions): Promise<Leader> {
    const records = await options.store.open();
    const detached = await options.store.detachedTasks();
    const frameworkId = await options.store.frameworkId();
    const leader = new Leader(options, frameworkId);
    options.log.info({ jobs: records.length, frameworkId }, "leading");
    leader.registry.load(records, detached);
    leader.driver.start();
    leader.clock.tick();
    leader.onChange();
    return leader;
  }

  private constructor(
    private readonly options: LeaderOptions,
    frameworkId: string | undefined,
  ) {
    const { settings, store, detector, log } = options;
    const watch = (work: Promise<unknown>) => this.watch(work);
    this.registry = new JobRegistry(store, () => this.onChange());
    this.driver = createFramework({
      ...{ settings, detector, log },
      ...(frameworkId ? { frameworkId } : {}),
      listener: {
        onEvent: (event) => this.onEvent(event),
        onFatal: (message) => this.onRejected(message),
      },
    });
    const { registry, driver, statistics } = this;
    this.reconciler = new Reconciler(registry, driver, settings.reconciliation_interval * 1000, log);
    this.notifier = new Notifier(settings, log);
    this.tracker = new TaskTracker({
      ...{ registry, statistics, log },
      rules: {
        retryMs: settings.failure_retry,
        disableAfter: settings.disable_after_failures,
        historyLimit: settings.job_history_limit,
      },
      kill: (taskId, agentId) => this.reconciler.kill(taskId, agentId),
      onFailure: (failure) => void this.notifier.notify(failure),
    });
    this.timeoutTimer = setInterval(() => watch(this.tracker.enforceTimeouts(Date.now())), timeoutCheckMs);
    this.clock = new Clock(registry, settings.leader_max_idle_time, watch);
    this.interest = new OfferInterest(driver, settings.min_revive_offers_interval);
    this.launcher = new Launcher({
      ...{ registry, driver, log, watch },
      role: settings.mesos_role,
      confinement: settings,
      ...(settings.decline_offer_duration === undefined ? {} : { declineMs: settings.decline_offer_duration }),
      ...(settings.secrets_key ? { secretsKey: settings.secrets_key } : {}),
    });
  }

  get frameworkId(): string | undefined {
    return this.driver.frameworkId;
  }

  /** Kills tasks, and retries until they are terminal. */
  kill(runs: readonly ActiveRun[]): void {
    for (const { taskId, agentId } of runs) this.reconciler.kill(taskId, agentId);
  }

  /** Stops scheduling. Tasks keep running. */
  close(): void {
    this.isClosed = true;
    clearInterval(this.timeoutTimer);
    this.clock.close();
    this.interest.close();
    this.reconciler.close();
    this.driver.stop();
  }

  private onChange(): void {
    if (this.isClosed) return;
    // A run that waits for a volume needs no offer; it counts as new, and revives offers, once the volume is free.
    const inUse = this.registry.volumesInUse();
    const queued = this.registry
      .all()
      .flatMap(({ job, activity }) => (activity.queued && !needsAny(job, inUse) ? [activity.queued.taskId] : []));
    this.interest.update(queued);
    this.clock.resetTimer();
  }

  private onEvent(event: Event): void {
    const { store, log } = this.options;
    switch (event.type) {
      case "SUBSCRIBED": {
        const frameworkId = event.subscribed.framework_id.value;
        log.info({ frameworkId, master: this.driver.masterUrl }, "subscribed");
        this.watch(store.saveFrameworkId(frameworkId));
        this.interest.refresh();
        this.reconciler.onSubscribed();
        break;
      }
      case "OFFERS":
        this.launcher.onOffers(event.offers.offers);
        break;
      case "UPDATE":
        this.watch(this.onUpdate(event.update.status));
        break;
      case "FAILURE":
        log.warn(event.failure, "an agent or executor failed");
        break;
    }
  }

  private async onUpdate(status: TaskStatus): Promise<void> {
    const { log } = this.options;
    log.info({ taskId: status.task_id.value, state: status.state, message: status.message }, "status update");
    if (isTerminal(status.state)) this.reconciler.ended(status.task_id.value);
    await this.tracker.update(status);
    await this.driver.acknowledge(status).catch((error: Error) => {
      // The agent resends unacknowledged updates.
      log.warn({ taskId: status.task_id.value, error: error.message }, "cannot acknowledge status update");
    });
  }

  private onRejected(message: string): void {
    // A removed framework cannot resubscribe, so the next leader must register a new one.
    const isRemoved = /framework has been removed|completed framework/i.test(message);
    const done = isRemoved ? this.options.store.saveFrameworkId(undefined) : Promise.resolve();
    const stepDown = () => this.options.onFatal(`the Mesos master rejected this framework: ${message}`);
    void done.then(stepDown, stepDown);
  }

  private watch(work: Promise<unknown>): void {
    work.catch((error: Error) => {
      if (!this.isClosed) this.options.onFatal(error.message);
    });
  }
}
