import { HttpError } from "@drover/lib/http/reply";
import { type AgentLocation, findAgents } from "../api/agents";
import { hasEnded } from "../live/task-states";
import { httpRequest, type ServiceClient } from "../service-client";
import { type AgentTask, fromAgent, fromMaster, type MasterTask } from "./mesos-task";
import type { TaskRow } from "./task-row";

/** How many of a framework's newest tasks are searched. The whole list would not fit in the console's heap. */
const searchedTasks = 500;

const maxEndedPerApp = 10;

const maxCached = 500;

const newestFirst = (a: TaskRow, b: TaskRow) =>
  (b.endedAt ?? b.startedAt ?? "").localeCompare(a.endedAt ?? a.startedAt ?? "");

/** Looks up tasks in Mesos. The master knows where tasks ran, and only their agents report why they ended. */
export class TaskHistory {
  /** Ended tasks never change, so each one is read from its agent once. */
  private readonly ended = new Map<string, TaskRow>();

  constructor(private readonly mesos: ServiceClient) {}

  /** All tasks that an agent remembers, newest first. */
  async ofAgent(agentId: string): Promise<TaskRow[]> {
    return (await this.onAgent(agentId)).tasks.map(fromAgent).sort(newestFirst);
  }

  /** One task as its agent reports it. */
  async one(agentId: string, taskId: string): Promise<{ agent: AgentLocation; task: AgentTask }> {
    const { agent, tasks } = await this.onAgent(agentId);
    const task = tasks.find(({ task_id }) => task_id.value === taskId);
    if (!task) throw new HttpError(404, `${agent.name} does not know this task. Slaves forget their oldest tasks.`);
    return { agent, task };
  }

  /** An app's most recently ended tasks. */
  async endedOfApp(frameworkId: string, appId: string): Promise<TaskRow[]> {
    const query = new URLSearchParams({ framework_id: frameworkId, limit: String(searchedTasks), order: "des" });
    const { tasks } = await this.mesos.json<{ tasks: MasterTask[] }>(`/tasks?${query}`);
    const rows = tasks
      .filter(({ state }) => hasEnded(state))
      .map(fromMaster)
      .filter(({ app }) => app === appId)
      .sort(newestFirst)
      .slice(0, maxEndedPerApp);
    const details = await this.find(rows);
    return rows.map((row) => (this.ended.has(row.id) && details.get(row.id)) || row);
  }

  /** Reads tasks from their agents, by id. Tasks on unreachable agents are missing from the result. */
  async find(wanted: readonly Pick<TaskRow, "id" | "agentId">[]): Promise<Map<string, TaskRow>> {
    const found = new Map(wanted.flatMap(({ id }) => this.ended.get(id) ?? []).map((row) => [row.id, row]));
    const missing = wanted.filter(({ id }) => !found.has(id));
    if (missing.length === 0) return found;
    const { active } = await findAgents(this.mesos);
    // One agent at a time, to limit memory use.
    for (const agent of active.filter(({ id }) => missing.some(({ agentId }) => agentId === id))) {
      for (const row of (await readTasks(agent).catch(() => [])).map(fromAgent)) {
        if (!missing.some(({ id }) => id === row.id)) continue;
        found.set(row.id, row);
        if (hasEnded(row.state)) this.remember(row);
      }
    }
    return found;
  }

  private async onAgent(agentId: string): Promise<{ agent: AgentLocation; tasks: AgentTask[] }> {
    const agent = (await findAgents(this.mesos)).active.find(({ id }) => id === agentId);
    if (!agent) throw new HttpError(404, "Cannot list the tasks: the slave is unreachable.");
    const tasks = await readTasks(agent).catch((error: Error) => {
      throw new HttpError(502, `Cannot list the tasks of ${agent.name}: ${error.message}`);
    });
    return { agent, tasks };
  }

  private remember(row: TaskRow): void {
    this.ended.set(row.id, row);
    const [oldest = ""] = this.ended.keys();
    if (this.ended.size > maxCached) this.ended.delete(oldest);
  }
}

async function readTasks({ address, port }: AgentLocation): Promise<AgentTask[]> {
  const url = new URL(`http://${address}:${port}/api/v1`);
  const { status, body } = await httpRequest(url, { method: "POST", body: { type: "GET_TASKS" } });
  if (status !== 200) throw new Error(`its agent returned ${status}`);
  // One list for each phase: pending, queued, launched, terminated and completed.
  const { get_tasks: lists = {} } = JSON.parse(body) as { get_tasks?: Record<string, AgentTask[]> };
  return Object.values(lists).flat();
}
