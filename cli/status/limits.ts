import { setTimeout as delay } from "node:timers/promises";
import type { SlaveUsage, TaskUsage } from "@drover/lib/mesos/usage";
import type { RunningCluster } from "../cluster/cluster";
import { clusterUsage } from "../cluster/usage";
import type { Finding } from "../terminal/format";

const what = "task limits";
const allLimited: Finding = { what, ok: true, text: "on" };
const warning = (text: string): Finding => ({ what, ok: true, isWarning: true, text });

/** Each limit that a task exceeds, such as "220 of 32 MB of memory". @param maxThreads of each container */
function excesses({ memoryMb, disks, threads, taskIds }: TaskUsage, maxThreads: number): string[] {
  const amounts = [
    { used: memoryMb.used, limit: memoryMb.limit, of: "MB of memory" },
    { used: threads, limit: maxThreads * taskIds.length, of: "processes and threads" },
    ...disks.map(({ usedMb, limitMb, volume }) => ({
      used: usedMb,
      limit: limitMb,
      of: volume ? `MB in the volume ${volume}` : "MB of disk",
    })),
  ];
  return amounts.flatMap(({ used = 0, limit, of }) =>
    limit !== undefined && used > limit ? `${Math.ceil(used)} of ${limit} ${of}` : [],
  );
}

/** What a task may exceed unnoticed. Agents measure a pod as a whole, but each container has its own limits. */
function unknowns({ memoryMb, disks, taskIds }: TaskUsage): string[] {
  if (memoryMb.limit !== undefined && memoryMb.used === undefined) return ["not measured"];
  return [
    ...disks
      .filter(({ usedMb }) => usedMb === undefined)
      .map(({ volume }) => (volume ? `the volume ${volume}` : "disk")),
    ...(taskIds.length > 1 && memoryMb.limit !== undefined ? ["each container's share"] : []),
  ];
}

/** Names the tasks that have notes, such as "web on slave-000 (disk)". */
function listed(tasks: readonly TaskUsage[], notesOf: (task: TaskUsage) => string[]): string[] {
  const lines = tasks.flatMap((task) => {
    const notes = notesOf(task);
    return notes.length > 0 ? `${task.name} on ${task.slave} (${notes.join(", ")})` : [];
  });
  return [...new Set(lines)];
}

/** For a cluster without limits: lists the tasks that limits would kill. It is a warning, because the cluster works. */
export function unlimitedFinding(slaves: readonly SlaveUsage[], maxThreads: number): Finding {
  const tasks = slaves.filter(({ error }) => !error).flatMap(({ tasks }) => tasks);
  const victims = listed(tasks, (task) => excesses(task, maxThreads));
  const unchecked = [...slaves.filter(({ error }) => error).map(({ name }) => name), ...listed(tasks, unknowns)];
  const setting = "set drover:taskLimits.enabled to true";
  const none = unchecked.length > 0 ? "no task that was checked" : "no running task";
  const facts = [
    `off; they would kill ${victims.join(", ") || none}`,
    ...(unchecked.length > 0 ? [`not checked: ${unchecked.join(", ")}`] : []),
  ];
  const advice = victims.length > 0 ? `Give these tasks more, then ${setting}` : `To enforce them, ${setting}`;
  return warning(`${facts.join("; ")}. ${advice}`);
}

/** For a cluster with limits: lists the tasks that started before them, which also take more than their share of CPU. */
export function limitedFinding(slaves: readonly SlaveUsage[], maxThreads: number): Finding {
  const earlier = slaves.flatMap(({ tasks }) => tasks).filter(({ isLimited }) => isLimited === false);
  if (earlier.length === 0) return allLimited;
  const names = [...new Set(earlier.map(({ name }) => name))].join(", ");
  const victims = listed(earlier, (task) => excesses(task, maxThreads));
  const risk = victims.length > 0 ? `; they would kill ${victims.join(", ")}` : "";
  const advice = victims.length > 0 ? "Give these tasks more, and restart the others" : "Restart them";
  return warning(`on, but not for tasks that started earlier: ${names}${risk}. ${advice} with: drover restart <app>`);
}

/** @param maxThreads `drover:taskLimits.processes` */
export async function limitsFinding(cluster: RunningCluster, maxThreads: number, timeoutMs: number): Promise<Finding> {
  const isOn = cluster.outputs.taskLimits;
  const unknown = (why: string) =>
    isOn ? allLimited : warning(`off; cannot check which tasks they would kill: ${why}`);
  // The login and the requests each have their own timeout, which would add up.
  return Promise.race([
    clusterUsage(cluster, 0, timeoutMs).then(
      (slaves) => (isOn ? limitedFinding : unlimitedFinding)(slaves, maxThreads),
      (error: Error) => unknown(error.message),
    ),
    delay(timeoutMs, unknown("the slaves did not answer in time; try a longer --timeout"), { ref: false }),
  ]);
}
