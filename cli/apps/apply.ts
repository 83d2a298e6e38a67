import { changeApp } from "@drover/lib/marathon/change-app";
import { stateOf } from "@drover/lib/marathon/trouble";
import { awaitApp } from "../../operations/workloads/await-app";
import type { ClusterApi } from "../cluster/api";
import { say } from "../terminal/progress";
import { awaitAddress } from "./await-address";

/**
 * Changes an app, waits until it is well, and prints its address: nothing else goes to standard output, so that a script
 * may use it.
 */
export async function applyToApp(
  cluster: ClusterApi,
  id: string,
  timeoutSeconds: number,
  change: (options: { force: boolean }) => Promise<unknown>,
): Promise<number> {
  const before = (await cluster.marathon.tryFindApp(id, ["apps.lastTaskFailure"]))?.lastTaskFailure;
  await changeApp(cluster.marathon, id, change);
  const told = new Set<string>();
  const tell = (line: string) => {
    // States come and go while an app fails again and again.
    if (!told.has(line)) say(line);
    told.add(line);
  };
  const app = await awaitApp(cluster, id, { before, timeoutSeconds }, tell).catch((error: Error) => {
    const next = `A new \`drover deploy\` takes its place, \`drover remove ${id.slice(1)}\` ends it.`;
    throw new Error(`${error.message}\nMarathon goes on trying. ${next}`);
  });
  say(`${id.slice(1)} is up, ${stateOf(app)}`);
  const address = await awaitAddress(cluster, app);
  if (address) process.stdout.write(`${address}\n`);
  return 0;
}
