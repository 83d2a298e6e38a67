/** The Marathon app or pod, or the Chronos job, that a task belongs to. Both are absent for other frameworks. */
export interface TaskOwner {
  app?: string;
  job?: string;
}

/**
 * Marathon's task ids are `shop_web.instance-<uuid>.<container>.<n>`, and a pod's executor id is
 * `instance-shop_web.<uuid>`. Chronos' task ids are `ct:<time>:<attempt>:<job>:…`.
 */
export function taskOwner(id: string): TaskOwner {
  const job = /^ct:\d+:\d+:([^:]+)/.exec(id)?.[1];
  if (job) return { job };
  const app = (/^(.+)\.instance-[^.]+\.[^.]+\.\d+$/.exec(id) ?? /^instance-(.+)\.[\da-f-]{36}$/.exec(id))?.[1];
  return app ? { app: `/${app.replaceAll("_", "/")}` } : {};
}

/** Tells the tasks of one owner apart: the start of a task's UUID, or a job's due time and attempt. */
export function shortTaskId(id: string): string {
  const run = /^ct:\d*?(\d{1,4}:\d+):/.exec(id)?.[1];
  const unique = /[0-9a-f]{8}(?=-[0-9a-f]{4})/.exec(id)?.[0] ?? id.slice(-8);
  return run ?? unique.slice(0, 4);
}

/** A short name for a task, which prefixes its log lines. */
export function taskName(taskId: string, machine: string): string {
  return `${machine}/${shortTaskId(taskId)}`;
}
