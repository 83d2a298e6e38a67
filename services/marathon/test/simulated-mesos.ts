import type { SchedulerOptions } from "@drover/lib/mesos/scheduler";
import {
  type Event,
  isTerminal,
  type Offer,
  type Operation,
  type Resource,
  type TaskInfo,
  type TaskState,
  type TaskStatus,
  type Value,
} from "@drover/lib/mesos/types";

export interface SimulatedTask {
  id: string;
  agentId: string;
  info: TaskInfo;
  state: TaskState;
}

/** A mock master with two agents. A killed task keeps running until the test ends it, as one that stops slowly does. */
export class SimulatedMesos {
  readonly tasks: SimulatedTask[] = [];
  /** Agents that make offers. */
  readonly agents = new Set(["agent-1", "agent-2"]);
  /** Called before a task is added. */
  onLaunch: (task: SimulatedTask) => void = () => {};
  driver: SchedulerDriver | undefined;

  /** Tasks whose containers are running on a reachable agent. */
  get live(): SimulatedTask[] {
    return this.tasks.filter(({ state }) => !isTerminal(state) && state !== "TASK_UNREACHABLE");
  }

  inState(wanted: TaskState): SimulatedTask[] {
    return this.tasks.filter(({ state }) => state === wanted);
  }

  update(task: SimulatedTask, state: TaskState, more: Partial<TaskStatus> = {}): void {
    task.state = state;
    this.report(task.id, task.agentId, state, more);
  }

  /** Offers every agent, unless the framework has suppressed offers. */
  offer(): void {
    if (this.driver === undefined || this.driver.isSuppressed) return;
    this.send({ type: "OFFERS", offers: { offers: [...this.agents].map(offerOf) } });
  }

  report(taskId: string, agentId: string, state: TaskState, more: Partial<TaskStatus> = {}): void {
    const status = { task_id: { value: taskId }, agent_id: { value: agentId }, state, ...more };
    this.send({ type: "UPDATE", update: { status } });
  }

  send(event: Event): void {
    const driver = this.driver;
    queueMicrotask(() => driver?.options.listener.onEvent(event));
  }
}

/** Replaces the real driver through `vi.mock`. Its `detector` is the {@link SimulatedMesos}. */
export class SchedulerDriver {
  readonly frameworkId = "framework";
  isSuppressed = true;
  private readonly mesos: SimulatedMesos;

  constructor(readonly options: SchedulerOptions) {
    this.mesos = options.detector as unknown as SimulatedMesos;
  }

  start(): void {
    this.mesos.driver = this;
    this.mesos.send({ type: "SUBSCRIBED", subscribed: { framework_id: { value: this.frameworkId } } });
  }

  stop(): void {
    this.mesos.driver = undefined;
  }

  async accept(_offers: Value[], operations: Operation[]): Promise<void> {
    for (const info of operations.flatMap((each) => (each.type === "LAUNCH" ? each.launch.task_infos : []))) {
      const task: SimulatedTask = { id: info.task_id.value, agentId: info.agent_id.value, info, state: "TASK_STAGING" };
      this.mesos.onLaunch(task);
      this.mesos.tasks.push(task);
    }
  }

  /** As in Mesos, killing a task that is unknown or unreachable only reconciles it. */
  async kill(taskId: string, agentId: string): Promise<void> {
    const task = this.mesos.live.find(({ id }) => id === taskId);
    if (task) this.mesos.update(task, "TASK_KILLING");
    else await this.reconcile([{ taskId, agentId }]);
  }

  async reconcile(asked: { taskId: string; agentId: string }[]): Promise<void> {
    const all = this.mesos.live.map(({ id, agentId }) => ({ taskId: id, agentId }));
    for (const { taskId, agentId } of asked.length > 0 ? asked : all)
      this.mesos.report(taskId, agentId, this.mesos.tasks.find(({ id }) => id === taskId)?.state ?? "TASK_GONE");
  }

  async revive(): Promise<void> {
    this.isSuppressed = false;
  }

  async suppress(): Promise<void> {
    this.isSuppressed = true;
  }

  async decline(): Promise<void> {}
  async acknowledge(): Promise<void> {}
  async updateFramework(): Promise<void> {}
}

function offerOf(agentId: string): Offer {
  const scalar = (name: string): Resource => ({ name, type: "SCALAR", scalar: { value: 100_000 } });
  const ports: Resource = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 1, end: 65_535 }] } };
  return {
    id: { value: agentId },
    framework_id: { value: "framework" },
    agent_id: { value: agentId },
    hostname: agentId,
    resources: [...["cpus", "mem", "disk"].map(scalar), ports],
  };
}
