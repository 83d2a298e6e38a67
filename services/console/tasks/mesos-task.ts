import { taskOwner } from "@drover/lib/mesos/task-owner";
import { hasEnded } from "../live/task-states";
import type { TaskRow } from "./task-row";

interface TaskStatus {
  state: string;
  /** In epoch seconds. */
  timestamp?: number;
  message?: string;
  reason?: string;
  healthy?: boolean;
}

/** A task in an agent's `GET_TASKS` response. */
export interface AgentTask {
  name: string;
  task_id: { value: string };
  framework_id: { value: string };
  agent_id: { value: string };
  executor_id?: { value: string };
  state: string;
  resources?: { name: string; scalar?: { value: number } }[];
  statuses?: TaskStatus[];
  container?: { docker?: { image?: string }; mesos?: { image?: { docker?: { name?: string } } } };
}

/** A task in the master's `/tasks`, which omits the messages of its statuses. */
export interface MasterTask {
  id: string;
  name: string;
  framework_id: string;
  slave_id: string;
  /** Empty for a command task. */
  executor_id: string;
  state: string;
  resources: { cpus?: number; mem?: number };
  statuses: TaskStatus[];
}

export function fromAgent(task: AgentTask): TaskRow {
  const { task_id, name, framework_id, agent_id, executor_id, state, resources = [], statuses = [] } = task;
  const total = (kind: string) =>
    resources.filter((resource) => resource.name === kind).reduce((sum, { scalar }) => sum + (scalar?.value ?? 0), 0);
  return fromMaster({
    id: task_id.value,
    name,
    framework_id: framework_id.value,
    slave_id: agent_id.value,
    executor_id: executor_id?.value ?? "",
    state,
    resources: { cpus: total("cpus"), mem: total("mem") },
    statuses,
  });
}

export function fromMaster(task: MasterTask): TaskRow {
  const { id, name, framework_id, slave_id, executor_id, state, resources, statuses } = task;
  const { cpus = 0, mem: memMb = 0 } = resources;
  const owner = taskOwner(id);
  const last = hasEnded(state) ? statuses.at(-1) : undefined;
  return {
    id,
    name,
    ...owner,
    ...(owner.app && !id.includes("._app.") && { container: name }),
    agentId: slave_id,
    state,
    reason: last && reasonOf(last, memMb),
    startedAt: timeOf(statuses[0]),
    endedAt: timeOf(last),
    cpus,
    memMb,
    outputPath: `output/${[slave_id, framework_id, executor_id || id, id].map(encodeURIComponent).join("/")}`,
  };
}

export function imageOf({ container }: AgentTask): string | undefined {
  return container?.docker?.image ?? container?.mesos?.image?.docker?.name;
}

/** The virtual path of a task's sandbox on its agent. A pod's containers share their executor's. */
export function sandboxOf({ framework_id, executor_id, task_id }: AgentTask): string {
  return `/frameworks/${framework_id.value}/executors/${(executor_id ?? task_id).value}/runs/latest`;
}

export function timeOf(status: TaskStatus | undefined): string | undefined {
  return status?.timestamp ? new Date(status.timestamp * 1000).toISOString() : undefined;
}

function reasonOf({ message = "", reason, healthy }: TaskStatus, memMb: number): string | undefined {
  if (reason === "REASON_CONTAINER_LIMITATION_MEMORY") {
    // Executors of earlier releases do not name the limit.
    return /memory limit/i.test(message) ? message : `Out of memory (memory limit: ${memMb} MB)`;
  }
  if (healthy === false) return `Failed its health check${message && `. ${message}`}`;
  return message || undefined;
}
