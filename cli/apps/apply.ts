import { changeApp } from "@drover/lib/marathon/change-app";
import { stateOf } from "@drover/lib/marathon/trouble";
import type { TaskFailure } from "@drover/lib/marathon/types";
import { awaitApp } from "../../operations/workloads/await-app";
import type { ClusterApi } from "../cluster/api";
import { say } from "../terminal/progress";
import { awaitAddress } from "./await-address";

/** Changes an app, waits until it is healthy, and prints its address. */
export async function applyToApp(
  cluster: ClusterApi,
  id: string,
  timeoutSeconds: number,
  change: (options: { force: boolean }) => Promise<unknown>,
): Promise<number> {
  const before = (await cluster.marathon.tryFindApp(id, ["apps.lastTaskFailure"]))?.lastTaskFailure;
  await changeApp(cluster.marathon, id, change);
  await reportWhenUp(cluster, id, before, timeoutSeconds);
  return 0;
}

/**
 * Waits until an app is healthy. Prints only its address to standard output, for scripts.
 * @param before the app's last failure before the change
 */
export async function reportWhenUp(
  cluster: ClusterApi,
  id: string,
  before: TaskFailure | undefined,
  timeoutSeconds: number,
): Promise<void> {
  const name = id.slice(1);
  const printed = new Set<string>();
  const progress = (line: string): void => {
    // A crashing app cycles through the same states.
    if (!printed.has(line)) say(line);
    printed.add(line);
  };
  const app = await awaitApp(cluster, id, { before, timeoutSeconds }, progress).catch(async (error: Error) => {
    const hasEarlier = (await cluster.marathon.versions(id).catch(() => [])).length > 1;
    const undo = hasEarlier ? `drover rollback ${name}` : `drover remove ${name}`;
    throw new Error(`${error.message}\nMarathon keeps trying. Deploy a corrected definition, or run: ${undo}`);
  });
  say(app.instances === 0 ? `${name} is stopped` : `${name} is up, ${stateOf(app)}`);
  const address = await awaitAddress(cluster, app, (warning) => say(`warning: ${warning}`));
  if (address) process.stdout.write(`${address}\n`);
}
