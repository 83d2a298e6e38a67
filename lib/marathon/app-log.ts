import { setTimeout as delay } from "node:timers/promises";
import { outputFiles, Sandboxes, type TaskLocation } from "../mesos/sandbox";
import { NamedLines } from "../named-lines";
import { healthEmbeds, whyUnhealthy } from "./app-health";
import type { ClusterAccess } from "./client";
import { isTransient } from "./error";
import type { TaskFailure } from "./types";
import { currentFailure } from "./why-waiting";

const pollMs = 500;

/** A task that exited this recently is shown in addition to its replacement, which may not have written anything yet. */
const recentMs = 60_000;

export interface LogOptions {
  /** The number of past lines. */
  lines: number;
  follow: boolean;
  /** Prints the last task that exited instead of the running ones. */
  previous?: boolean;
  /** The maximum number of tasks to read. Default: all. */
  most?: number;
  /** Stops following. */
  signal?: AbortSignal;
}

/** A short name for a task: its machine, and the start of its UUID or a job's due time and attempt. */
export function taskName(taskId: string, machine: string): string {
  const run = /^ct:\d*?(\d{1,4}:\d+):/.exec(taskId)?.[1];
  const unique = /[0-9a-f]{8}(?=-[0-9a-f]{4})/.exec(taskId)?.[0] ?? taskId.slice(-8);
  return `${machine}/${run ?? unique.slice(0, 4)}`;
}

/** A task's stdout and stderr. */
class TaskLog {
  private readonly files: { file: string; offset?: number; lines: NamedLines }[];

  constructor(
    private readonly sandboxes: Sandboxes,
    private readonly task: TaskLocation,
    name: string,
    print: (text: string) => void,
    isNew: boolean,
  ) {
    const offset = isNew ? 0 : undefined;
    this.files = outputFiles.map((file) => ({ file, offset, lines: new NamedLines(name, print) }));
  }

  /** Prints the new output. The first call prints the last lines of an existing task, or everything of a new one. */
  async printMore(lines: number): Promise<void> {
    for (const each of this.files) {
      const { data, offset } =
        each.offset === undefined
          ? await this.sandboxes.end(this.task, each.file, lines)
          : await this.sandboxes.from(this.task, each.file, each.offset);
      each.offset = offset;
      each.lines.write(data);
    }
  }

  /** Prints an unterminated last line. */
  end(): void {
    for (const { lines } of this.files) lines.end();
  }
}

/**
 * Prints the output of a framework's tasks. Following includes new tasks, and ends when `findTasks` returns none.
 * @param warn receives an error for each task whose output cannot be read
 * @returns whether there was any task
 */
export async function printTaskLogs(
  cluster: Pick<ClusterAccess, "link" | "machineName">,
  { frameworkId, findTasks }: { frameworkId: string; findTasks: () => Promise<TaskLocation[]> },
  { lines, follow, most, signal }: LogOptions,
  print: (text: string) => void,
  warn: (text: string) => void,
): Promise<boolean> {
  const sandboxes = new Sandboxes(cluster.link.dial, frameworkId);
  const logs = new Map<string, TaskLog>();
  const ended = new Set<string>();
  let tasks: TaskLocation[] = [];
  for (let isFirst = true; ; isFirst = false) {
    tasks = await findTasks().catch((error) => {
      if (isFirst || !isTransient(error)) throw error;
      return tasks;
    });
    for (const task of tasks.slice(0, most)) {
      const name = taskName(task.taskId, cluster.machineName(task.host));
      if (!logs.has(task.taskId)) logs.set(task.taskId, new TaskLog(sandboxes, task, name, print, !isFirst));
    }
    const open = [...logs].filter(([taskId]) => !ended.has(taskId));
    await Promise.all(
      open.map(async ([taskId, log]) => {
        const isFollowed = follow && tasks.some((task) => task.taskId === taskId);
        // A task that is about to start has no files yet.
        await log.printMore(lines).catch((error: Error) => !isFollowed && warn(error.message));
        if (isFollowed) return;
        log.end();
        ended.add(taskId);
      }),
    );
    if (!follow || tasks.length === 0) break;
    await delay(pollMs, undefined, { signal }).catch(() => {});
    if (signal?.aborted) break;
  }
  return logs.size > 0;
}

/**
 * Prints the output of an app's instances. For a failing app, this includes the last task that exited.
 * @param warn receives why that task exited, and errors for tasks whose output cannot be read
 * @returns whether there was any task
 */
export async function printAppLog(
  cluster: ClusterAccess,
  id: string,
  options: LogOptions,
  print: (text: string) => void,
  warn: (text: string) => void,
): Promise<boolean> {
  const { frameworkId = "" } = await cluster.marathon.info();
  let exited: TaskFailure | undefined;
  const findTasks = async (): Promise<TaskLocation[]> => {
    const app = await cluster.marathon.tryFindApp(id, ["apps.tasks", ...healthEmbeds]);
    if (!app) return [];
    const running = options.previous ? [] : (app.tasks ?? []).map((task) => ({ taskId: task.id, host: task.host }));
    const failure = currentFailure(app);
    const isFailing = failure && (whyUnhealthy(app, []) || Date.now() - Date.parse(failure.timestamp) < recentMs);
    if (running.length === 0) exited = app.failureHistory?.recent[0] ?? app.lastTaskFailure;
    else exited = isFailing ? failure : undefined;
    return exited ? [exited, ...running] : running;
  };
  const follow = options.follow && !options.previous;
  const hasTasks = await printTaskLogs(cluster, { frameworkId, findTasks }, { ...options, follow }, print, warn);
  if (exited) {
    const { taskId, host, timestamp, message, state } = exited;
    warn(`${taskName(taskId, cluster.machineName(host))} exited at ${timestamp}: ${message || state}`);
  }
  return hasTasks;
}
