import { type FlagValues, integerFlag, requiredFlag, textFlag } from "@drover/lib/flags";
import { createLogger } from "@drover/lib/log";
import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import { type Event, isTerminal, type Offer, type TaskInfo, type TaskStatus } from "@drover/lib/mesos/types";
import { readState, type State, writeState } from "./state";
import { minerTask, poolTask } from "./tasks";

/** The `MINER_*` environment variables. */
export const flags = {
  /** `zk://…/mesos`, or `host:port` of any master. */
  master: requiredFlag(String),
  /** The file that stores the framework id and the pool across restarts. */
  state: textFlag("/var/lib/miner/state.json"),
  /** The tasks' Docker image. Without it, they run this program directly on the agent. */
  image: textFlag(),
  /** The leading zero bits of a share's hash. Each extra bit halves the share rate. */
  difficulty: integerFlag(16, 1, 32),
  /** The CPUs to leave free on each slave. */
  spare_cpus: integerFlag(0),
};

/** How long tasks keep running while the framework is disconnected. */
const failoverSeconds = 600;
/** Mesos offers declined resources again after this time. */
const filters = { refuse_seconds: 1 };
/** Mesos recommends periodic reconciliation. */
const reconcileMs = 60_000;

const log = createLogger("miner");

/** Keeps one pool running, and a miner on every agent with free resources. */
export class Framework {
  private readonly driver: SchedulerDriver;
  private state: State;
  private isPoolRunning = false;

  constructor(private readonly settings: FlagValues<typeof flags>) {
    this.state = readState(settings.state);
    const id = this.state.frameworkId === undefined ? {} : { id: { value: this.state.frameworkId } };
    const { FRAMEWORK_PRINCIPAL: principal, FRAMEWORK_SECRET: secret = "" } = process.env;
    this.driver = new SchedulerDriver({
      detector: createMasterDetector(settings.master),
      framework: { user: "root", name: "miner", principal, failover_timeout: failoverSeconds, checkpoint: true, ...id },
      ...(principal && { credentials: { principal, secret } }),
      listener: {
        onEvent: (event) => this.logFailure(this.onEvent(event)),
        onDisconnected: (reason) => log.warn({ reason }, "disconnected"),
        onFatal: (message) => this.onFatal(message),
      },
    });
  }

  start(): void {
    this.driver.start();
    setInterval(() => this.driver.isSubscribed && this.logFailure(this.reconcile()), reconcileMs);
  }

  private async onEvent(event: Event): Promise<void> {
    if (event.type === "SUBSCRIBED") {
      const { framework_id, master_info } = event.subscribed;
      log.info({ framework: framework_id.value, master: master_info?.id }, "subscribed");
      this.saveState({ frameworkId: framework_id.value });
      await this.reconcile();
    } else if (event.type === "OFFERS") {
      await Promise.all(event.offers.offers.map((offer) => this.onOffer(offer)));
    } else if (event.type === "UPDATE") {
      await this.onStatus(event.update.status);
    }
  }

  private async onOffer(offer: Offer): Promise<void> {
    const task = this.taskFor(offer);
    if (!task) return this.driver.decline([offer.id], filters);
    log.info({ task: task.task_id.value, host: offer.hostname }, "launching");
    await this.driver.accept([offer.id], [{ type: "LAUNCH", launch: { task_infos: [task] } }], filters);
  }

  private taskFor(offer: Offer): TaskInfo | undefined {
    const { difficulty, image, spare_cpus } = this.settings;
    if (this.state.pool) return this.isPoolRunning ? minerTask(this.state.pool, offer, spare_cpus, image) : undefined;
    const launch = poolTask(offer, difficulty, image);
    if (launch) this.saveState({ pool: launch.pool });
    return launch?.task;
  }

  private async onStatus(status: TaskStatus): Promise<void> {
    const { pool } = this.state;
    const { task_id, agent_id, state, message } = status;
    log.info({ task: task_id.value, state, message }, "status");
    if (task_id.value === pool?.taskId) {
      this.isPoolRunning = state === "TASK_RUNNING";
      if (this.isPoolRunning) log.info({ url: `http://${pool.host}:${pool.ports[1]}` }, "the pool is counting shares");
      if (isTerminal(state)) {
        this.saveState({ pool: undefined });
        // Reconciliation sends an update for every miner. None has a pool now, so the branch below kills them.
        await this.driver.reconcile([]);
      }
    } else if (!isTerminal(state) && !(pool && task_id.value.startsWith(pool.taskId))) {
      await this.driver.kill(task_id.value, agent_id?.value);
    }
    await this.driver.acknowledge(status);
  }

  /** Reconciles all tasks, then the pool explicitly: implicit reconciliation omits a task that Mesos never received. */
  private async reconcile(): Promise<void> {
    await this.driver.reconcile([]);
    if (this.state.pool) await this.driver.reconcile([this.state.pool]);
  }

  private saveState(changes: State): void {
    this.state = { ...this.state, ...changes };
    writeState(this.settings.state, this.state);
  }

  /** Failed calls are only logged. Reconciliation after the next subscription repairs their effects. */
  private logFailure(calls: Promise<void>): void {
    calls.catch((error: Error) => log.warn({ error: error.message }, "call to Mesos failed"));
  }

  private onFatal(message: string): void {
    log.fatal({ message }, "Mesos rejected this framework");
    // Without its id, the next start registers a new framework.
    if (message.includes("removed")) writeState(this.settings.state, {});
    process.exit(1);
  }
}
