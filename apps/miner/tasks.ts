import { randomUUID } from "node:crypto";
import { plainResources, takePorts, takeScalar } from "@drover/lib/mesos/take-resources";
import type { Offer, Resource, TaskInfo } from "@drover/lib/mesos/types";

/** The pool task, as the miners and a restarted framework need to know it. */
export interface Pool {
  taskId: string;
  agentId: string;
  host: string;
  /** The mining port and the statistics port. */
  ports: readonly number[];
}

const roles = new Set(["*"]);

const minCpus = 0.1;

/** A pool task, if the offer has 1 CPU, 256 MB and two ports. */
export function poolTask(offer: Offer, difficulty: number, image?: string): { pool: Pool; task: TaskInfo } | undefined {
  const cpus = takeScalar(plainResources(offer.resources, roles), "cpus", 1);
  const memory = cpus && takeScalar(cpus.left, "mem", 256);
  const free = memory && takePorts(memory.left, [0, 0], Math.random);
  if (!free) return undefined;
  const { ports } = free;
  const pool = { taskId: `pool-${randomUUID()}`, agentId: offer.agent_id.value, host: offer.hostname, ports };
  const args = ["pool", ...[difficulty, ...ports].map(String)];
  return { pool, task: taskInfo(pool.taskId, offer, [...cpus.taken, ...memory.taken, ...free.taken], args, image) };
}

/**
 * A miner that uses the offer's CPU, if it also has 128 MB. The miner's id starts with its pool's id.
 * @param spareCpus the CPUs to leave free
 */
export function minerTask(pool: Pool, offer: Offer, spareCpus: number, image?: string): TaskInfo | undefined {
  const resources = plainResources(offer.resources, roles);
  const offered = resources.reduce((sum, { name, scalar }) => sum + (name === "cpus" ? (scalar?.value ?? 0) : 0), 0);
  const share = offered - spareCpus;
  const cpus = share >= minCpus ? takeScalar(resources, "cpus", share) : undefined;
  const memory = cpus && takeScalar(cpus.left, "mem", 128);
  if (!memory) return undefined;
  const args = ["mine", pool.host, String(pool.ports[0]), String(Math.ceil(share))];
  return taskInfo(`${pool.taskId}.${randomUUID()}`, offer, [...cpus.taken, ...memory.taken], args, image);
}

/** A task that runs this program, in a Docker image or directly on the agent. */
function taskInfo(id: string, offer: Offer, resources: Resource[], args: string[], image?: string): TaskInfo {
  const [node, program = ""] = process.argv;
  return {
    ...{ name: args[0] ?? "", task_id: { value: id }, agent_id: offer.agent_id, resources },
    ...(image
      ? {
          command: { shell: false, arguments: args },
          container: { type: "DOCKER", docker: { image, network: "HOST" } },
        }
      : { command: { shell: false, value: node, arguments: ["node", program, ...args] } }),
  };
}
