import { HttpError, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { type AgentAddress, readUsage, type SlaveUsage } from "@drover/lib/mesos/usage";
import { httpRequest, type ServiceClient } from "../service-client";

const maxSlaves = 10;

/** Adds `/api/usage?slave=<agent id>&slave=…`: what the tasks on these slaves use, measured over one second. */
export function addUsageRoutes(router: Router, mesos: ServiceClient): void {
  router.on("GET", "/api/usage", async ({ query }) => {
    const ids = [...new Set(query.getAll("slave"))];
    if (ids.length === 0 || ids.length > maxSlaves)
      throw new HttpError(400, `Expected 1 to ${maxSlaves} agent ids, each as slave=<id>.`);
    return json(await usageOf(mesos, ids));
  });
}

/** The master's state of a large cluster would not fit in the console's heap, so each agent lists its own tasks. */
async function usageOf(mesos: ServiceClient, ids: readonly string[]): Promise<SlaveUsage[]> {
  const state = { slaves: [] as AgentAddress[], frameworks: [] as object[] };
  const errors = new Map<string, string>();
  // One agent at a time, to limit memory use.
  for (const id of ids) {
    const { slaves } = await mesos.json<{ slaves: AgentAddress[] }>(`/slaves?${new URLSearchParams({ slave_id: id })}`);
    const slave = slaves.find((each) => each.id === id);
    if (!slave) continue;
    state.slaves.push(slave);
    await fromAgent<{ frameworks: { executors: object[] }[] }>(slave, "/state").then(
      ({ frameworks }) => state.frameworks.push(...frameworks.flatMap(({ executors }) => executors)),
      (error: Error) => errors.set(id, error.message),
    );
  }
  const usages = await readUsage({ master: async <T>() => state as T, agent: fromAgent });
  return usages.map((usage) => {
    const { id, cpus, memoryMb } = usage;
    // Without its list of tasks, a slave would seem idle.
    const unknown = { cpus: { ...cpus, used: undefined }, memoryMb: { ...memoryMb, used: undefined } };
    return errors.has(id) ? { ...usage, ...unknown, error: errors.get(id) } : usage;
  });
}

async function fromAgent<T>({ pid }: AgentAddress, path: string): Promise<T> {
  const { status, body } = await httpRequest(new URL(path, `http://${pid.split("@")[1]}`));
  if (status !== 200) throw new Error(`the agent returned ${status}`);
  return JSON.parse(body) as T;
}
