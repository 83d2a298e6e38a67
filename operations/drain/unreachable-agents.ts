import type { MarathonClient } from "@drover/lib/marathon/client";
import type { Task } from "@drover/lib/marathon/types";
import type { Member } from "../ready/checks";
import { type MesosOperator, MesosRefusal } from "./mesos-operator";

/**
 * Marks agents gone that Mesos has given up and lists no more. Marathon still knows them by their tasks, and would wait for
 * ever for those with persistent volumes.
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
      // Mesos has forgotten it altogether.
      if (!(error instanceof MesosRefusal && error.status === 404)) throw error;
    });
  }
}
