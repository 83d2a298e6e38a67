import { stateOf } from "@drover/lib/marathon/app-health";
import type { TaskFailure } from "@drover/lib/marathon/types";
import { awaitApp } from "../../operations/workloads/await-app";
import type { ClusterApi } from "../cluster/api";
import { say } from "../terminal/progress";
import { awaitAddress } from "./await-address";

interface Wait {
  timeoutSeconds: number;
  /** What to do if the app does not become healthy. */
  advice?: string;
}

/** Changes an app, waits until it is healthy, and prints only its address to standard output, for scripts. */
export async function applyToApp(
  cluster: ClusterApi,
  id: string,
  wait: Wait,
  change: () => Promise<unknown>,
): Promise<number> {
  const before = (await cluster.marathon.tryFindApp(id, ["apps.lastTaskFailure"]))?.lastTaskFailure;
  await change();
  const address = await reportWhenUp(cluster, id, before, wait);
  if (address) process.stdout.write(`${address}\n`);
  return 0;
}

/**
 * Waits until an app is healthy, and shows its progress.
 * @param before the app's last failure before the change
 * @returns the app's address, if it has one
 */
export async function reportWhenUp(
  cluster: ClusterApi,
  id: string,
  before: TaskFailure | undefined,
  { timeoutSeconds, advice }: Wait,
): Promise<string | undefined> {
  const name = id.slice(1);
  const printed = new Set<string>();
  const progress = (line: string): void => {
    // A crashing app cycles through the same states.
    if (!printed.has(line)) say(line);
    printed.add(line);
  };
  const app = await awaitApp(cluster, id, { before, timeoutSeconds }, progress).catch((error: Error) => {
    throw new Error(`${error.message}\nMarathon keeps trying.${advice ? ` ${advice}` : ""}`);
  });
  say(app.instances === 0 ? `${name} is stopped` : `${name} is up, ${stateOf(app)}`);
  return awaitAddress(cluster, app, (warning) => say(`warning: ${warning}`));
}
