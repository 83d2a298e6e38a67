import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { AgentTask, MasterTask } from "../tasks/mesos-task";

/** A Mesos task of the mock cluster. */
export interface MockTask {
  id: string;
  agentId: string;
  state: string;
  /** The time of the last status, in epoch milliseconds. */
  at: number;
  cpus?: number;
  mem?: number;
  /** Extra fields of the last status. */
  status?: { message?: string; reason?: string; healthy?: boolean };
  stdout?: string;
  stderr?: string;
}

export const frameworkId = "F0";

/** The master reports statuses without their messages. */
export function masterView({ id, agentId, state, at, cpus = 0.1, mem = 32 }: MockTask): MasterTask {
  const statuses = [{ state, timestamp: at / 1000 }];
  return {
    id,
    name: id,
    framework_id: frameworkId,
    slave_id: agentId,
    executor_id: "",
    state,
    resources: { cpus, mem },
    statuses,
  };
}

function agentView(task: MockTask): AgentTask {
  const { id, resources, statuses } = masterView(task);
  return {
    name: id,
    task_id: { value: id },
    framework_id: { value: frameworkId },
    agent_id: { value: task.agentId },
    state: task.state,
    resources: Object.entries(resources).map(([name, value]) => ({ name, scalar: { value } })),
    statuses: statuses.map((status) => ({ ...status, ...task.status })),
  };
}

interface AgentCall {
  type: string;
  read_file: { path: string; offset: number; length: number };
}

/** The parts of an agent's API that the console uses. */
export function agentApi(tasks: () => readonly MockTask[]): Router {
  return new Router()
    .on("GET", "/metrics/snapshot", () => json({ "slave/uptime_secs": 3_600 }))
    .on("POST", "/api/v1", async (context) => {
      const { type, read_file } = (await context.json()) as AgentCall;
      if (type === "GET_TASKS") return json({ type, get_tasks: { launched_tasks: tasks().map(agentView) } });
      const [, id, file] = /executors\/(.+)\/runs\/latest\/(stdout|stderr)$/.exec(read_file.path) ?? [];
      const task = tasks().find((each) => each.id === id);
      if (!task) return json({}, 404);
      const content = Buffer.from(task[file as "stdout" | "stderr"] ?? "");
      const data = content.subarray(read_file.offset, read_file.offset + read_file.length).toString("base64");
      return json({ type, read_file: { size: content.length, data } });
    });
}
