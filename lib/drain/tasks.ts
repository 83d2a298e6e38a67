import { type Dial, type Member, tunnelRequest } from "../http/tunnel";
import type { MarathonClient } from "../marathon/client";
import { isTransient, MarathonError } from "../marathon/error";
import { findService } from "../marathon/read-services";
import type { Task } from "../marathon/types";
import { withDeadline } from "../poll";
import { mesosAgentPort } from "../ports";
import { machineTimeout } from "../ssh/timeouts";
import { verdictOf } from "../verdict/verdict";

/** A task as its agent reports it. */
export interface AgentTask {
  id: string;
  name: string;
  frameworkId: string;
}

interface MesosTask {
  task_id: { value: string };
  name: string;
  framework_id: { value: string };
}

const requestTimeoutMs = 3_000;

/** An agent's running and pending tasks. @throws Error when it does not respond */
export async function tasksOn(dial: Dial, { hostname, address }: Member): Promise<AgentTask[]> {
  const timeoutMs = machineTimeout(requestTimeoutMs);
  const request = { method: "POST", path: "/api/v1", body: '{"type":"GET_TASKS"}', timeoutMs };
  const timeout = new Error(`${hostname}: no response within ${timeoutMs / 1000} s`);
  const response = tunnelRequest(dial, address, mesosAgentPort, request);
  const { status, body } = await withDeadline(response, timeoutMs, timeout);
  if (status !== 200) throw new Error(`the agent on ${hostname} returned HTTP ${status}`);
  const { get_tasks } = JSON.parse(body) as { get_tasks: Record<string, MesosTask[] | undefined> };
  return ["pending_tasks", "queued_tasks", "launched_tasks"]
    .flatMap((kind) => get_tasks[kind] ?? [])
    .map(({ task_id, name, framework_id }) => ({ id: task_id.value, name, frameworkId: framework_id.value }));
}

/**
 * Asks Marathon to move its tasks off an agent. Replacements become healthy first, as far as each app's upgrade strategy
 * allows. The request expires after a few seconds, so it must be repeated.
 * @returns the ids of the apps that still have tasks on the agent; undefined when Marathon is temporarily unavailable
 */
export async function moveApps(marathon: MarathonClient, agentId: string): Promise<string[] | undefined> {
  try {
    return (await marathon.call<{ apps: string[] }>("PUT", `/v2/leaving-agents/${encodeURIComponent(agentId)}`)).apps;
  } catch (error) {
    // Upstream Marathon lacks this route. It restarts tasks elsewhere after they are killed.
    if (error instanceof MarathonError && [404, 405].includes(error.status)) return [];
    if (isTransient(error)) return undefined;
    throw error;
  }
}

/** The apps' names, each with the reasons why its new instances are not placed, if any. */
export async function withReasons(marathon: MarathonClient, ids: readonly string[]): Promise<string[]> {
  const queue = await marathon.queue().catch(() => []);
  return Promise.all(
    ids.map(async (id) => {
      const isQueued = queue.some(({ app, pod }) => (app ?? pod)?.id === id);
      const service = isQueued ? await findService(marathon, id).catch(() => undefined) : undefined;
      const reasons = service ? verdictOf(service, { queue }).reasons.map(({ text }) => text) : [];
      return reasons.length > 0 ? `${id.slice(1)} (${reasons.join(", ")})` : id.slice(1);
    }),
  );
}

/** Describes the apps that failed or are unhealthy on other slaves since `sinceMs`. Unplaced apps do not count. */
export async function failingElsewhere(
  marathon: MarathonClient,
  ids: readonly string[],
  { address }: Member,
  sinceMs: number,
): Promise<string[]> {
  const isNew = (host: string, time: string) => host !== address && Date.parse(time) >= sinceMs;
  const apps = await Promise.all(ids.map((id) => marathon.tryFindApp(id, ["apps.tasks", "apps.lastTaskFailure"])));
  return apps.flatMap((app) => {
    if (!app) return [];
    const { id, tasks = [], healthChecks, lastTaskFailure: failure } = app;
    const works = ({ state, healthCheckResults = [] }: Task) =>
      state === "TASK_RUNNING" && healthCheckResults.filter(({ alive }) => alive).length === healthChecks.length;
    if (failure && isNew(failure.host, failure.timestamp)) {
      return `${id.slice(1)} has failed on ${failure.host} (${failure.message || failure.state})`;
    }
    const slow = tasks.find((task) => isNew(task.host, task.stagedAt) && !works(task));
    return slow ? `${id.slice(1)} is not healthy on ${slow.host}` : [];
  });
}
