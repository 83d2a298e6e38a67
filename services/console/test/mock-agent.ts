import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { streams } from "@drover/lib/mesos/logs/entry";
import { ModelSandbox } from "@drover/lib/mesos/test/model-sandbox";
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
  /** The other files of the sandbox, by path. */
  files?: Record<string, string>;
  image?: string;
  /** The statuses before the last one, each with its time in epoch milliseconds. */
  earlier?: Record<string, number>;
}

export const frameworkId = "F0";

/** The master reports statuses without their messages. */
export function masterView({ id, agentId, state, at, cpus = 0.1, mem = 32 }: MockTask): MasterTask {
  const statuses = [{ state, timestamp: at / 1000 }];
  return {
    id,
    name: id.split(".").at(-2) ?? id,
    framework_id: frameworkId,
    slave_id: agentId,
    executor_id: "",
    state,
    resources: { cpus, mem },
    statuses,
  };
}

function agentView(task: MockTask): AgentTask {
  const { id, name, resources, statuses } = masterView(task);
  return {
    name,
    task_id: { value: id },
    framework_id: { value: frameworkId },
    agent_id: { value: task.agentId },
    state: task.state,
    resources: Object.entries(resources).map(([name, value]) => ({ name, scalar: { value } })),
    statuses: [
      ...Object.entries(task.earlier ?? {}).map(([state, at]) => ({ state, timestamp: at / 1000 })),
      ...statuses.map((status) => ({ ...status, ...task.status })),
    ],
    ...(task.image && { container: { docker: { image: task.image } } }),
  };
}

interface AgentCall {
  type: string;
  read_file: { path: string; offset: number; length: number };
  list_files?: { path: string };
}

/** The parts of an agent's API that the console uses. */
export function agentApi(tasks: () => readonly MockTask[]): Router {
  const running = () => tasks().filter(({ state }) => state === "TASK_RUNNING");
  // Each task uses a fifth of its CPUs and half of its memory.
  const statistics = ({ id, cpus = 0.1, mem = 32 }: MockTask) => {
    const timestamp = Date.now() / 1000;
    const used = { timestamp, cpus_user_time_secs: (timestamp * cpus) / 5, mem_rss_bytes: mem * 2 ** 19 };
    return { framework_id: frameworkId, executor_id: id, statistics: used };
  };
  return new Router()
    .on("GET", "/state", () =>
      json({ frameworks: [{ executors: running().map((task) => ({ tasks: [masterView(task)] })) }] }),
    )
    .on("GET", "/monitor/statistics", () => json(running().map(statistics)))
    .on("GET", "/metrics/snapshot", () => json({ "slave/uptime_secs": 3_600 }))
    .on("POST", "/api/v1", async (context) => {
      const { type, read_file, list_files } = (await context.json()) as AgentCall;
      if (type === "GET_TASKS") return json({ type, get_tasks: { launched_tasks: tasks().map(agentView) } });
      const { path } = list_files ?? read_file;
      const [, id, name = ""] = /executors\/(.+)\/runs\/latest\/?(.*)$/.exec(path) ?? [];
      const task = tasks().find((each) => each.id === id);
      if (!task) return json({}, 404);
      const sandbox = new ModelSandbox();
      for (const stream of streams) sandbox.write(stream, task[stream] ?? "");
      const logs = [...sandbox.files].map(([file, { data }]) => [file, data] as const);
      const files: Record<string, string | Buffer> = { ...Object.fromEntries(logs), ...task.files };
      if (list_files) return json({ type, list_files: { file_infos: listing(files, path, name, task.at) } });
      if (files[name] === undefined) return json({}, 404);
      const content = Buffer.from(files[name]);
      const data = content.subarray(read_file.offset, read_file.offset + read_file.length).toString("base64");
      return json({ type, read_file: { size: content.length, data } });
    });
}

/** The entries of one directory. @param path its virtual path on the agent */
function listing(files: Record<string, string | Buffer>, path: string, directory: string, at: number): object[] {
  const prefix = directory && `${directory}/`;
  const below = Object.keys(files).flatMap((name) => (name.startsWith(prefix) ? name.slice(prefix.length) : []));
  return [...new Set(below.map((name) => name.split("/")[0]))].map((name) => {
    const content = files[prefix + name];
    const type =
      content === undefined ? { mode: 0o40755, size: 4096 } : { mode: 0o100644, size: Buffer.byteLength(content) };
    return { path: `${path}/${name}`, ...type, mtime: { nanoseconds: at * 1e6 } };
  });
}
