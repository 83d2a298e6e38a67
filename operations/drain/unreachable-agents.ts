import type { MarathonClient } from "@drover/lib/marathon/client";
import type { Task } from "@drover/lib/marathon/types";
import type { Member } from "../ready/checks";
import { type MesosOperator, MesosRejection } from "./mesos-operator";

/**
 * Marks a slave's unreachable agents gone. Mesos no longer lists them, so their ids come from Marathon's tasks. Marathon
 * would otherwise wait forever for tasks with persistent volumes.
 */
export async function markUnreachableAgentsGone(marathon: MarathonClient, mesos: MesosOperator, { address }: Member) {
  const { tasks } = await marathon.call<{ tasks: Task[] }>("GET", "/v2/tasks");
  await markAllGone(
    mesos,
    tasks.filter(({ host }) => host === address).map(({ slaveId }) => slaveId),
  );
}

/** Marks agents gone, whether or not Mesos still knows them. */
export async function markAllGone(mesos: MesosOperator, agentIds: readonly string[]): Promise<void> {
  for (const id of new Set(agentIds)) {
    await mesos.markGone(id).catch((error) => {
      // Mesos has no record of this agent.
      if (!(error instanceof MesosRejection && error.status === 404)) throw error;
    });
  }
}
