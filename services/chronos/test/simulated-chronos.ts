import type { RequestListener } from "node:http";
import { readJob } from "@drover/lib/chronos/model/job-request";
import { jobView } from "@drover/lib/chronos/model/job-view";
import type { Leadership } from "@drover/lib/framework/leadership";
import { createLogger } from "@drover/lib/log";
import type { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import type { Offer, Operation, TaskState, TaskStatus } from "@drover/lib/mesos/types";
import { apiListener } from "../api/api-server";
import { Clock } from "../leader/clock";
import { type JobActions, jobActions } from "../leader/job-actions";
import { JobRegistry } from "../leader/job-registry";
import { Launcher } from "../leader/launcher";
import type { Leader } from "../leader/leader";
import type { RetryRules } from "../leader/run-rules";
import { Statistics } from "../leader/statistics";
import { TaskTracker } from "../leader/task-tracker";
import type { JobFailure } from "../notifications/notification";
import { readSettings } from "../settings";
import { Store } from "../state/store";
import { MemoryZookeeper } from "./memory-zookeeper";

const defaults = { cpus: 0.1, mem: 128, disk: 256, user: "root" };
const defaultRules: RetryRules = { retryMs: 0, disableAfter: 0, historyLimit: 5 };
const log = createLogger("chronos", "silent");

export const statePath = "/chronos/state/state";

/** A schedule that no test reaches. */
export const never = "R/2999-01-01T00:00:00Z/P1D";

const offer: Offer = {
  id: { value: "offer" },
  framework_id: { value: "framework" },
  agent_id: { value: "agent" },
  hostname: "slave-000",
  resources: ["cpus", "mem", "disk"].map((name) => ({ name, type: "SCALAR", scalar: { value: 10_000 } })),
};

/** The leader's components, with the test acting as Mesos: it sends the offers and the status updates. */
export class SimulatedChronos {
  readonly actions: JobActions;
  readonly tracker: TaskTracker;
  /** What the owners would be notified of. */
  readonly failures: JobFailure[] = [];
  /** The ids of the tasks that Mesos was told to kill. */
  readonly killed: string[] = [];
  readonly leader: Leader;
  private readonly pending: Promise<unknown>[] = [];
  private readonly launched: string[] = [];

  private constructor(
    readonly zookeeper: MemoryZookeeper,
    readonly registry: JobRegistry,
    private readonly rules: RetryRules,
  ) {
    const statistics = new Statistics();
    this.tracker = new TaskTracker({
      registry,
      statistics,
      rules,
      log,
      kill: (taskId) => this.killed.push(taskId),
      onFailure: (failure) => this.failures.push(failure),
    });
    const accept = async (_: unknown, operations: Operation[]) => {
      const tasks = operations.flatMap((each) => (each.type === "LAUNCH" ? each.launch.task_infos : []));
      this.launched.push(...tasks.map(({ task_id }) => task_id.value));
    };
    const driver = { accept, decline: async () => {} } as unknown as SchedulerDriver;
    const launcher = new Launcher({ registry, driver, role: "*", log, watch: (work) => this.pending.push(work) });
    const kill: Leader["kill"] = (runs) => this.killed.push(...runs.map(({ taskId }) => taskId));
    this.leader = { registry, statistics, launcher, kill, tracker: this.tracker } as Leader;
    this.actions = jobActions(this.leader, rules.historyLimit);
  }

  static async start(zookeeper = new MemoryZookeeper(), rules: Partial<RetryRules> = {}): Promise<SimulatedChronos> {
    const store = new Store(zookeeper.client, statePath);
    const registry = new JobRegistry(store, () => {});
    registry.load(await store.open(), await store.detachedTasks());
    return new SimulatedChronos(zookeeper, registry, { ...defaultRules, ...rules });
  }

  /** A new leader, which knows only what was stored. */
  failOver(): Promise<SimulatedChronos> {
    return SimulatedChronos.start(this.zookeeper, this.rules);
  }

  async post(...jobs: Record<string, unknown>[]): Promise<void> {
    for (const job of jobs) await this.actions.put(readJob(job, defaults));
  }

  /** The response to `GET job/<name>`. */
  job(name: string): Record<string, unknown> {
    const record = this.registry.get(name);
    if (record === undefined) throw new Error(`there is no job ${name}`);
    return jobView(record.job);
  }

  /** The API, as the leader serves it. */
  listener(): RequestListener {
    const leadership = { leader: this.leader, address: "chronos" } as Leadership<Leader>;
    const settings = readSettings(["--zk_hosts=zookeeper:2181", "--master=master:5050"], {});
    return apiListener({ settings, address: "chronos", leadership, log });
  }

  /** Queues due runs and offers enough resources for all. @returns the ids of the launched tasks */
  async launch(): Promise<string[]> {
    const clock = new Clock(this.registry, 60_000, (work) => this.pending.push(work));
    clock.tick();
    clock.close();
    this.leader.launcher.onOffers([offer]);
    await Promise.all(this.pending.splice(0));
    const taskIds = this.launched.splice(0);
    for (const taskId of taskIds) await this.update(taskId, "TASK_RUNNING");
    return taskIds;
  }

  /** Launches what is due and lets it succeed. @returns the names of the jobs that ran */
  async runDue(): Promise<string[]> {
    const taskIds = await this.launch();
    for (const taskId of taskIds) await this.update(taskId, "TASK_FINISHED");
    return taskIds.map((taskId) => taskId.split(":")[3] ?? "");
  }

  /** Requests a manual run. @returns its task id, or undefined if it has to wait */
  async run(name: string): Promise<string | undefined> {
    await this.actions.runNow(name, undefined);
    return (await this.launch()).find((taskId) => taskId.split(":")[3] === name);
  }

  update(taskId: string | undefined, state: TaskState, reason?: TaskStatus["reason"], message?: string): Promise<void> {
    if (taskId === undefined) throw new Error("no task was launched");
    return this.tracker.update({ task_id: { value: taskId }, agent_id: offer.agent_id, state, reason, message });
  }
}
