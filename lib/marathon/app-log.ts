import { setTimeout as delay } from "node:timers/promises";
import { outputFiles, Sandboxes, type TaskLocation } from "../mesos/sandbox";
import { NamedLines } from "../named-lines";
import { isPassing } from "./error";
import type { Workplace } from "./workplace";

/** Time between two looks at what tasks have written, in milliseconds. */
const pollMs = 500;

export interface LogOptions {
  /** How many lines of the past. */
  lines: number;
  follow: boolean;
  /** The most instances that are read, the oldest first. Default: all. */
  most?: number;
  /** Ends the following. */
  signal?: AbortSignal;
}

/** What tells an app's instances apart: its machine, and the beginning of what is unique in the task's id. */
export function taskName(taskId: string, machine: string): string {
  const unique = /[0-9a-f]{8}(?=-[0-9a-f]{4})/.exec(taskId)?.[0] ?? taskId.slice(-8);
  return `${machine}/${unique.slice(0, 4)}`;
}

/** What one task writes, in both of its files. */
class TaskLog {
  private readonly files: { file: string; offset?: number; lines: NamedLines }[];

  constructor(
    private readonly sandboxes: Sandboxes,
    private readonly place: TaskLocation,
    name: string,
    print: (text: string) => void,
    isNew: boolean,
  ) {
    const offset = isNew ? 0 : undefined;
    this.files = outputFiles.map((file) => ({ file, offset, lines: new NamedLines(name, print) }));
  }

  /** Prints what has come since the last time; the first time the end of what is there, or all that a new task wrote. */
  async more(lines: number): Promise<void> {
    for (const each of this.files) {
      const { data, offset } =
        each.offset === undefined
          ? await this.sandboxes.end(this.place, each.file, lines)
          : await this.sandboxes.from(this.place, each.file, each.offset);
      each.offset = offset;
      each.lines.write(data);
    }
  }

  /** Prints a last line that was never ended. */
  end(): void {
    for (const { lines } of this.files) lines.end();
  }
}

/** The tasks of an app; when it has none, the one that failed last. */
async function placesOf({ marathon }: Workplace, id: string): Promise<TaskLocation[]> {
  const app = await marathon.tryFindApp(id, ["apps.tasks", "apps.lastTaskFailure"]);
  const tasks = (app?.tasks ?? []).map((task) => ({ taskId: task.id, host: task.host }));
  return tasks.length === 0 && app?.lastTaskFailure ? [app.lastTaskFailure] : tasks;
}

/**
 * Prints what all instances of an app write. When it follows them, it goes on with new ones, and ends with the app.
 * @param complain is told of a task whose log cannot be read
 * @returns whether there was any: it may not have started yet
 */
export async function printAppLog(
  cluster: Workplace,
  id: string,
  { lines, follow, most, signal }: LogOptions,
  print: (text: string) => void,
  complain: (text: string) => void,
): Promise<boolean> {
  const { frameworkId = "" } = await cluster.marathon.info();
  const sandboxes = new Sandboxes(cluster.link.dial, frameworkId);
  const logs = new Map<string, TaskLog>();
  const ended = new Set<string>();
  let places: TaskLocation[] = [];
  for (let isFirst = true; ; isFirst = false) {
    places = await placesOf(cluster, id).catch((error) => {
      if (isFirst || !isPassing(error)) throw error;
      return places;
    });
    for (const place of places.slice(0, most)) {
      const name = taskName(place.taskId, cluster.machineName(place.host));
      if (!logs.has(place.taskId)) logs.set(place.taskId, new TaskLog(sandboxes, place, name, print, !isFirst));
    }
    const open = [...logs].filter(([taskId]) => !ended.has(taskId));
    await Promise.all(
      open.map(async ([taskId, log]) => {
        const goesOn = follow && places.some((place) => place.taskId === taskId);
        // One that is about to start has no files yet.
        await log.more(lines).catch((error: Error) => !goesOn && complain(error.message));
        if (goesOn) return;
        log.end();
        ended.add(taskId);
      }),
    );
    if (!follow || places.length === 0) break;
    await delay(pollMs, undefined, { signal }).catch(() => {});
    if (signal?.aborted) break;
  }
  return logs.size > 0;
}
