import { OfferInterest } from "@drover/lib/framework/revive-offers";
import type { Logger } from "@drover/lib/log";
import { newGroup } from "@drover/lib/marathon/model/root";
import type { MasterDetector } from "@drover/lib/mesos/master-detector";
import type { Event, TaskStatus } from "@drover/lib/mesos/types";
import type { EventBus } from "../events/event-bus";
import { HealthMonitor } from "../health/health-monitor";
import { ReadinessMonitor } from "../health/readiness-monitor";
import type { Settings } from "../settings";
import type { Store, StoredState } from "../state/store";
import { AppController } from "./app-controller";
import { CanaryManager } from "./canary-manager";
import type { LeaderContext } from "./context";
import { Definitions } from "./definitions";
import { DeploymentManager } from "./deployment-manager";
import { DesiredState } from "./desired-state";
import { Framework } from "./framework";
import { HealthReactions } from "./health-reactions";
import { InstanceRegistry } from "./instance-registry";
import { InstanceTracker } from "./instance-tracker";
import { KillService } from "./kill-service";
import { LaunchQueue } from "./launch-queue";
import { LeavingAgents } from "./leaving-agents";
import { OfferMatcher } from "./offer-matcher";
import { Proxies } from "./proxies";
import { ReleaseList } from "./release-list";
import { copiesOf } from "./reservations";
import { SilentTasks } from "./silent-tasks";
import { SpareVolumeRequests } from "./spare-volumes";
import { VolumeLocks } from "./volume-locks";
import { VolumeMoves } from "./volume-moves";
import { Watchdog } from "./watchdog";

export interface LeaderOptions {
  settings: Settings;
  store: Store;
  detector: MasterDetector;
  events: EventBus;
  log: Logger;
  /** Called when this instance can no longer lead. The process must exit, so that another is elected. */
  onFatal: (reason: string) => void;
}

/** Wires together the components that run only on the leader. */
export class Leader implements LeaderContext {
  readonly settings: Settings;
  readonly log: Logger;
  readonly events: EventBus;
  readonly store: Store;
  readonly framework: Framework;
  readonly interest: OfferInterest;
  readonly state: DesiredState;
  readonly instances = new InstanceRegistry();
  readonly definitions = new Definitions();
  readonly queue = new LaunchQueue();
  readonly releases: ReleaseList = new ReleaseList(this);
  readonly leaving = new LeavingAgents();
  readonly silentTasks: SilentTasks = new SilentTasks(this);
  readonly volumeLocks: VolumeLocks = new VolumeLocks(this);
  readonly moves: VolumeMoves = new VolumeMoves(this);
  readonly spares: SpareVolumeRequests = new SpareVolumeRequests(this);
  readonly health: HealthMonitor = new HealthMonitor(new HealthReactions(this));
  readonly readiness = new ReadinessMonitor(({ appId, taskId, id }) => {
    this.events.publish("readiness_changed_event", { appId, taskId, instanceId: id, ready: true });
    this.controller.advanceSoon();
  });
  readonly killer: KillService;
  readonly tracker: InstanceTracker = new InstanceTracker(this);
  readonly controller: AppController = new AppController(this);
  readonly deployments: DeploymentManager = new DeploymentManager(this);
  readonly canaries: CanaryManager = new CanaryManager(this);
  readonly proxies: Proxies = new Proxies(this);
  private readonly offers = new OfferMatcher(this);
  private readonly watchdog: Watchdog;
  private reconciliation: NodeJS.Timeout | undefined;

  /** Loads the stored state and starts leading. */
  static async start(options: LeaderOptions): Promise<Leader> {
    const stored = await options.store.load(newGroup("/", new Date().toISOString()));
    const leader = new Leader(options, stored);
    await leader.loadDefinitions(stored);
    leader.begin(stored);
    return leader;
  }

  private constructor(
    private readonly options: LeaderOptions,
    stored: StoredState,
  ) {
    const { settings, store, events, log } = options;
    this.settings = settings;
    this.store = store;
    this.events = events;
    this.log = log;
    this.state = new DesiredState(stored.root);
    this.framework = new Framework({
      ...options,
      ...(stored.frameworkId ? { frameworkId: stored.frameworkId } : {}),
      roles: [
        ...stored.root.specs.values(),
        ...stored.canaries.flatMap(({ candidates }) => candidates.map(({ app }) => app)),
        ...stored.instances.flatMap((instance) => [instance, ...copiesOf(instance)]),
        ...stored.releases,
      ].map(({ role }) => role),
      listener: {
        onSubscribed: (id) => this.onSubscribed(id),
        onEvent: (event) => this.onEvent(event),
        onRejected: (message) => this.onRejected(message),
      },
    });
    const killLimits = { chunkSize: settings.kill_chunk_size, retryMs: settings.kill_retry_timeout };
    this.killer = new KillService(this.framework.kill, killLimits, log);
    this.interest = new OfferInterest(this.framework, settings.min_revive_offers_interval);
    this.watchdog = new Watchdog(this);
  }

  /** Stops scheduling. Tasks keep running. */
  close(): void {
    clearTimeout(this.reconciliation);
    this.watchdog.close();
    this.controller.close();
    this.interest.close();
    this.health.close();
    this.readiness.close();
    this.framework.stop();
  }

  /** Loads the definitions in use: current ones, those in running deployments, and those of older tasks. */
  private async loadDefinitions(stored: StoredState): Promise<void> {
    for (const { changes } of stored.deployments) {
      for (const app of changes.flatMap(({ from, to }) => [from, to])) if (app) this.definitions.add(app);
    }
    for (const app of stored.root.specs.values()) this.definitions.add(app);
    for (const instance of stored.instances) {
      if (this.definitions.of(instance)) continue;
      const app = await this.store.definition(instance.appId, instance.version);
      if (app) this.definitions.add(app);
    }
  }

  private begin(stored: StoredState): void {
    const { log } = this;
    this.releases.restore(stored.releases);
    this.canaries.restore(stored.canaries);
    this.tracker.restore(stored.instances, stored.failures);
    this.moves.restore();
    this.deployments.resume(stored.deployments);
    this.canaries.reconcile();
    this.watch(this.deployments.keepVolumesOf([...stored.root.specs.keys()]));
    const { instances, deployments, lostDeployments } = stored;
    for (const id of lostDeployments) {
      log.warn({ deployment: id }, "dropping a deployment: its changes are missing from ZooKeeper");
      this.watch(this.store.endDeployment({ id, changes: [] }));
    }
    log.info({ apps: stored.root.specs.size, tasks: instances.length, deployments: deployments.length }, "leading");
    this.framework.start();
    this.controller.advanceSoon();
  }

  private onSubscribed(id: string): void {
    this.watch(this.store.saveFrameworkId(id));
    this.killer.resend();
    this.silentTasks.reset();
    this.interest.refresh();
    this.controller.advanceSoon();
    this.reconcile(0, this.settings.reconciliation_initial_delay);
  }

  /** Reconciles at once, again after agents have had time to reregister, and then periodically. */
  private reconcile(delayMs: number, nextMs: number): void {
    const { settings, log } = this;
    clearTimeout(this.reconciliation);
    this.reconciliation = setTimeout(() => {
      this.framework.reconcile(this.instances.all()).catch((error: Error) => {
        log.warn({ error: error.message }, "cannot request reconciliation");
      });
      this.reconcile(nextMs, settings.reconciliation_interval);
    }, delayMs);
  }

  private onEvent(event: Event): void {
    const { events, log } = this;
    switch (event.type) {
      case "OFFERS":
        for (const offer of event.offers.offers) this.silentTasks.heardOf(offer.agent_id.value);
        this.offers.onOffers(event.offers.offers);
        break;
      case "UPDATE":
        this.silentTasks.heardOf(event.update.status.agent_id?.value);
        this.watch(this.onUpdate(event.update.status));
        break;
      case "MESSAGE": {
        const { agent_id, executor_id, data } = event.message;
        const message = Buffer.from(data, "base64").toString("utf8");
        events.publish("framework_message_event", { slaveId: agent_id.value, executorId: executor_id.value, message });
        break;
      }
      case "FAILURE":
        log.warn(event.failure, "an agent or executor failed");
        if (event.failure.agent_id && !event.failure.executor_id) this.reconcileReserved(event.failure.agent_id.value);
        break;
    }
  }

  /** Reserved instances on a removed agent are kept, unless the master reports that it is permanently gone. */
  private reconcileReserved(agentId: string): void {
    const reserved = this.instances.all().filter((each) => each.state === "RESERVED" && each.agentId === agentId);
    if (reserved.length === 0) return;
    this.framework.reconcileTasks(reserved).catch((error: Error) => {
      this.log.warn({ agentId, error: error.message }, "cannot reconcile reserved instances");
    });
  }

  private async onUpdate(status: TaskStatus): Promise<void> {
    const { log } = this;
    log.info({ taskId: status.task_id.value, state: status.state, message: status.message }, "status update");
    await this.tracker.update(status);
    await this.framework.acknowledge(status).catch((error: Error) => {
      // The agent resends unacknowledged updates.
      log.warn({ taskId: status.task_id.value, error: error.message }, "cannot acknowledge status update");
    });
  }

  private onRejected(message: string): void {
    const { store, onFatal } = this.options;
    // A removed framework cannot resubscribe, so the next leader must register a new one.
    const isRemoved = /framework has been removed/i.test(message);
    const done = isRemoved ? store.saveFrameworkId("") : Promise.resolve();
    void done.finally(() => onFatal(`the Mesos master rejected this framework: ${message}`));
  }

  readonly watch = (work: Promise<unknown>): void => {
    work.catch((error: Error) => this.options.onFatal(error.message));
  };
}
