import type { SchedulerOptions } from "@drover/lib/mesos/scheduler";
import {
  type Event,
  type FrameworkInfo,
  isTerminal,
  type Offer,
  type Operation,
  type Resource,
  type TaskInfo,
  type TaskState,
  type TaskStatus,
  type Value,
} from "@drover/lib/mesos/types";
import type { AgentResources } from "../leader/agent-resources";

export interface SimulatedTask {
  id: string;
  agentId: string;
  info: TaskInfo;
  state: TaskState;
}

/** A mock master with two agents. A killed task keeps running until the test terminates it, like a slow shutdown. */
export class SimulatedMesos {
  readonly tasks: SimulatedTask[] = [];
  /** Agents that make offers. */
  readonly agents = new Set(["agent-1", "agent-2"]);
  /** Agents that have not reregistered after a master failover. Kills and reconciliations of their tasks are dropped. */
  readonly recoveredAgents = new Set<string>();
  /** The zones of the agents that have one. */
  zones: Record<string, string> = {};
  /** Called before a task is added. */
  onLaunch: (task: SimulatedTask) => void = () => {};
  driver: SchedulerDriver | undefined;
  /** The volumes of each resident instance. */
  reservations: { agentId: string; resources: Resource[] }[] = [];

  get volumeIds(): string[] {
    return this.reservations.flatMap(({ resources }) => volumeIdsIn(resources));
  }

  /** Tasks whose containers are running on a reachable agent. */
  get live(): SimulatedTask[] {
    return this.tasks.filter(
      ({ state, agentId }) => !isTerminal(state) && state !== "TASK_UNREACHABLE" && !this.recoveredAgents.has(agentId),
    );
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
    const { roles } = this.driver;
    const inUse = this.live.flatMap(({ info }) => volumeIdsIn(info.resources));
    const free = this.reservations.filter(
      ({ resources }) =>
        roles.includes(resources[0]?.reservations?.[0]?.role ?? "") &&
        !volumeIdsIn(resources).some((id) => inUse.includes(id)),
    );
    const offers = [...this.agents].map((id) =>
      offerOf(
        id,
        free.flatMap(({ agentId, resources }) => (agentId === id ? resources : [])),
        this.zones[id],
      ),
    );
    if (offers.length > 0) this.send({ type: "OFFERS", offers: { offers } });
  }

  report(taskId: string, agentId: string, state: TaskState, more: Partial<TaskStatus> = {}): void {
    if (this.recoveredAgents.has(agentId)) return;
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
  roles: string[];
  private readonly mesos: SimulatedMesos;

  constructor(readonly options: SchedulerOptions) {
    this.mesos = options.detector as unknown as SimulatedMesos;
    this.roles = options.framework.roles ?? [];
  }

  start(): void {
    this.mesos.driver = this;
    this.mesos.send({ type: "SUBSCRIBED", subscribed: { framework_id: { value: this.frameworkId } } });
  }

  stop(): void {
    this.mesos.driver = undefined;
  }

  async accept([offer]: Value[], operations: Operation[]): Promise<void> {
    const { mesos } = this;
    const destroyed = operations.flatMap((each) => (each.type === "DESTROY" ? volumeIdsIn(each.destroy.volumes) : []));
    mesos.reservations = mesos.reservations.filter(
      ({ resources }) => !destroyed.includes(volumeIdsIn(resources)[0] ?? ""),
    );
    for (const each of operations)
      if (each.type === "CREATE")
        mesos.reservations.push({ agentId: offer?.value ?? "", resources: each.create.volumes });
    for (const info of operations.flatMap(launchedBy)) {
      const task: SimulatedTask = { id: info.task_id.value, agentId: info.agent_id.value, info, state: "TASK_STAGING" };
      mesos.onLaunch(task);
      mesos.tasks.push(task);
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

  async updateFramework({ roles = [] }: FrameworkInfo): Promise<void> {
    this.roles = roles;
  }
}

/** What the operator API would list. */
export function agentsOf({ reservations }: SimulatedMesos): AgentResources[] {
  return reservations.map(({ agentId, resources }) => ({ agentId, host: agentId, attributes: [], resources }));
}

function launchedBy(operation: Operation): TaskInfo[] {
  if (operation.type === "LAUNCH_GROUP") return operation.launch_group.task_group.tasks;
  return operation.type === "LAUNCH" ? operation.launch.task_infos : [];
}

function volumeIdsIn(resources: readonly Resource[] = []): string[] {
  return resources.flatMap(({ disk }) => disk?.persistence?.id ?? []);
}

function offerOf(agentId: string, reserved: Resource[], zone?: string): Offer {
  const scalar = (name: string): Resource => ({ name, type: "SCALAR", scalar: { value: 100_000 } });
  const ports: Resource = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 1, end: 65_535 }] } };
  return {
    id: { value: agentId },
    framework_id: { value: "framework" },
    agent_id: { value: agentId },
    hostname: agentId,
    ...(zone && { attributes: [{ name: "zone", type: "TEXT", text: { value: zone } }] }),
    resources: [...["cpus", "mem", "disk"].map(scalar), ports, ...reserved],
  };
}
