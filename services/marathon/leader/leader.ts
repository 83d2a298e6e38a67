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
import type { LeaderContext } from "./context";
import { Definitions } from "./definitions";
import { DeploymentManager } from "./deployment-manager";
import { Framework } from "./framework";
import { HealthReactions } from "./health-reactions";
import { InstanceRegistry } from "./instance-registry";
import { InstanceTracker } from "./instance-tracker";
import { KillService } from "./kill-service";
import { LaunchQueue } from "./launch-queue";
import { LeavingAgents } from "./leaving-agents";
import { OfferMatcher } from "./offer-matcher";
import { ReleaseList } from "./release-list";
import { VolumeLocks } from "./volume-locks";
import { WantedState } from "./wanted-state";
import { Watchdog } from "./watchdog";

export interface LeaderOptions {
  settings: Settings;
  store: Store;
  detector: MasterDetector;
  events: EventBus;
  log: Logger;
  /** The leadership cannot go on: the process has to end, so that another leads. */
  onFatal: (reason: string) => void;
}

/** Everything only the leading instance does, wired together. */
export class Leader implements LeaderContext {
  readonly settings: Settings;
  readonly log: Logger;
  readonly events: EventBus;
  readonly store: Store;
  readonly framework: Framework;
  readonly interest: OfferInterest;
  readonly state: WantedState;
  readonly instances = new InstanceRegistry();
  readonly definitions = new Definitions();
  readonly queue = new LaunchQueue();
  readonly releases: ReleaseList = new ReleaseList(this);
  readonly leaving = new LeavingAgents();
  readonly volumeLocks: VolumeLocks = new VolumeLocks(this);
  readonly health: HealthMonitor = new HealthMonitor(new HealthReactions(this));
  readonly readiness = new ReadinessMonitor(() => this.controller.advanceSoon());
  readonly killer: KillService;
  readonly tracker: InstanceTracker = new InstanceTracker(this);
  readonly controller: AppController = new AppController(this);
  readonly deployments: DeploymentManager = new DeploymentManager(this);
  private readonly offers = new OfferMatcher(this);
  private readonly watchdog: Watchdog;
  private reconciliation: NodeJS.Timeout | undefined;

  /** Reads what a former leader left and goes on from there. */
  static async take(options: LeaderOptions): Promise<Leader> {
    const stored = await options.store.load(newGroup("/", new Date().toISOString()));
    const leader = new Leader(options, stored);
    await leader.learnDefinitions(stored);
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
    this.state = new WantedState(stored.root);
    this.framework = new Framework({
      ...options,
      ...(stored.frameworkId ? { frameworkId: stored.frameworkId } : {}),
      roles: [...stored.root.specs.values(), ...stored.instances, ...stored.releases].map(({ role }) => role),
      listener: {
        onSubscribed: (id) => this.onSubscribed(id),
        onEvent: (event) => this.onEvent(event),
        onRefused: (message) => this.onRefused(message),
      },
    });
    const killLimits = { chunkSize: settings.kill_chunk_size, retryMs: settings.kill_retry_timeout };
    this.killer = new KillService(this.framework.kill, killLimits, log);
    this.interest = new OfferInterest(this.framework, settings.min_revive_offers_interval);
    this.watchdog = new Watchdog(this);
  }

  /** Stops all work; tasks run on. */
  close(): void {
    clearTimeout(this.reconciliation);
    this.watchdog.close();
    this.controller.close();
    this.interest.close();
    this.health.close();
    this.readiness.close();
    this.framework.stop();
  }

  /** The definitions in use: the current ones, those deployments lead from, and those of tasks that are older still. */
  private async learnDefinitions(stored: StoredState): Promise<void> {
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
    this.tracker.restore(stored.instances, stored.failures);
    this.deployments.resume(stored.deployments);
    this.watch(this.deployments.keepVolumesOf([...stored.root.specs.keys()]));
    const { instances, deployments, lostDeployments } = stored;
    for (const id of lostDeployments) {
      log.warn({ deployment: id }, "a deployment is given up: what it changes is not in ZooKeeper any more");
      this.watch(this.store.endDeployment({ id, changes: [] }));
    }
    log.info({ apps: stored.root.specs.size, tasks: instances.length, deployments: deployments.length }, "leading");
    this.framework.start();
    this.controller.advanceSoon();
  }

  private onSubscribed(id: string): void {
    this.watch(this.store.saveFrameworkId(id));
    this.killer.resend();
    this.interest.refresh();
    this.controller.advanceSoon();
    this.reconcile(0, this.settings.reconciliation_initial_delay);
  }

  /** Now, again when the agents have come back to a new master, then at regular intervals. */
  private reconcile(delayMs: number, nextMs: number): void {
    const { settings, log } = this;
    clearTimeout(this.reconciliation);
    this.reconciliation = setTimeout(() => {
      this.framework.reconcile(this.instances.all()).catch((error: Error) => {
        log.warn({ error: error.message }, "reconciliation could not be asked for");
      });
      this.reconcile(nextMs, settings.reconciliation_interval);
    }, delayMs);
  }

  private onEvent(event: Event): void {
    const { events, log } = this;
    switch (event.type) {
      case "OFFERS":
        this.offers.onOffers(event.offers.offers);
        break;
      case "UPDATE":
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
        if (event.failure.agent_id && !event.failure.executor_id) this.askForVolumes(event.failure.agent_id.value);
        break;
    }
  }

  /** Volumes on an agent that was removed are waited for, unless the master says that it is gone for good. */
  private askForVolumes(agentId: string): void {
    const there = this.instances.all().filter((each) => each.state === "RESERVED" && each.agentId === agentId);
    if (there.length === 0) return;
    this.framework.askFor(there).catch((error: Error) => {
      this.log.warn({ agentId, error: error.message }, "what has become of volumes could not be asked");
    });
  }

  private async onUpdate(status: TaskStatus): Promise<void> {
    const { log } = this;
    log.info({ taskId: status.task_id.value, state: status.state, message: status.message }, "status update");
    await this.tracker.update(status);
    await this.framework.acknowledge(status).catch((error: Error) => {
      // The agent sends it again.
      log.warn({ taskId: status.task_id.value, error: error.message }, "update could not be acknowledged");
    });
  }

  private onRefused(message: string): void {
    const { store, onFatal } = this.options;
    // A framework that was removed never comes back: the next leader registers as a new one.
    const isRemoved = /framework has been removed/i.test(message);
    const done = isRemoved ? store.saveFrameworkId("") : Promise.resolve();
    void done.finally(() => onFatal(`the Mesos master refuses this framework: ${message}`));
  }

  readonly watch = (work: Promise<unknown>): void => {
    work.catch((error: Error) => this.options.onFatal(error.message));
  };
}
