import { type MarathonClient, resourcePath } from "@drover/lib/marathon/client";
import { poll } from "@drover/lib/poll";

/** The time that tasks get to stop, in addition to their kill grace period. */
const stopSeconds = 60;

/** Removes an app, if it exists, and waits until its tasks have stopped. */
export async function removeApp(marathon: MarathonClient, id: string): Promise<void> {
  const app = await marathon.tryFindApp(id);
  const removal = await marathon.deleteApp(id);
  if (removal)
    await awaitStop(marathon, (deployment) => deployment.id === removal.deploymentId, app?.taskKillGracePeriodSeconds);
}

/** Removes a pod and waits until its tasks have stopped. */
export async function removePod(marathon: MarathonClient, id: string): Promise<void> {
  await marathon.text("DELETE", resourcePath("pods", id), { query: { force: "true" } });
  await awaitStop(marathon, ({ affectedPods }) => affectedPods.includes(id));
}

async function awaitStop(
  marathon: MarathonClient,
  isRemoval: (deployment: { id: string; affectedPods: string[] }) => boolean,
  graceSeconds = 0,
): Promise<void> {
  const stopping = { timeoutMs: (stopSeconds + graceSeconds) * 1000, intervalMs: 300 };
  if (await poll(async () => !(await marathon.deployments()).some(isRemoval), stopping)) return;
  throw new Error(`the tasks have not stopped after ${stopping.timeoutMs / 1000} s. Marathon keeps stopping them`);
}
