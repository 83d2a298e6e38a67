import type { Member } from "@drover/lib/http/tunnel";
import { firstPool } from "../../stacks/pools";
import { type RunningCluster, withCluster } from "../cluster/cluster";
import { runningOutputs } from "../cluster/outputs";
import { withStackLock } from "../pulumi/lock";
import { isSetInCode, listStacks, stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";
import { demandOf } from "./demand";
import { Evacuation } from "./evacuation";
import { pendingChanges } from "./plan";
import { reactivate, resize, resume } from "./resize";
import { unfinishedScaling } from "./scaling";
import { wantedSlaves } from "./wanted-slaves";

export interface AutoscaleOptions {
  min: number;
  max: number;
  /** Seconds. */
  coolDown: number;
  dryRun?: boolean;
}

async function secondsSinceUpdate(stack: string): Promise<number> {
  const last = (await listStacks()).find(({ name }) => name === stack)?.lastUpdate;
  return last ? (Date.now() - Date.parse(last)) / 1000 : Number.POSITIVE_INFINITY;
}

/** The smallest number from `wanted` upwards at which the tasks of all removed slaves can move. */
async function fewestPossible(cluster: RunningCluster, slaves: readonly Member[], wanted: number): Promise<number> {
  for (let number = slaves.length; number > wanted; number--) {
    const problems = await new Evacuation(cluster, slaves.slice(number - 1)).problems();
    if (problems.length === 0) continue;
    say(`${cluster.name}: keeping ${slaves[number - 1]?.hostname}: ${problems.join("; ")}`);
    return number;
  }
  return wanted;
}

async function adjust(stack: string, { min, max, coolDown, dryRun }: AutoscaleOptions): Promise<number> {
  const applied = (await runningOutputs(stack)).slaves;
  if (isSetInCode(stack, "drover:slaves")) {
    throw new Error(
      `cannot autoscale ${stack}: its program sets \`slaves\` in code. Read it with fromConfig() instead.`,
    );
  }
  const environment = stackEnvironment(stack);
  const other = environment.pools.find(({ name, slaves }) => name !== firstPool && slaves.length > 0);
  if (other) {
    throw new Error(
      `cannot autoscale ${stack}: it also has the pool ${other.name}, and Marathon's queue does not show which pool an app is waiting for. Scale it in the environment file instead.`,
    );
  }
  const slaves = environment.slaves.length;
  const recorded = unfinishedScaling(stack);
  const own = recorded?.to === slaves && recorded.plan ? recorded : undefined;
  // A run was killed while it evacuated slaves, or the number in the file has been edited since.
  if (recorded && !own && !dryRun) await reactivate(stack);
  if (own || applied < slaves) {
    // Otherwise every run would count the waiting tasks again, and a slave that should be removed would stay.
    say(`${stack}: the update to ${slaves} slaves must be finished first`);
    if (dryRun) return 0;
    return own ? resume(stack, own) : resize(stack, applied, slaves);
  }
  if (applied > slaves) throw pendingChanges(stack, [`drover:slaves from ${applied} to ${slaves}`]);
  const { demand, wanted } = await withCluster(stack, async (cluster) => {
    const demand = await demandOf(cluster, environment.slaves);
    return { demand, wanted: await fewestPossible(cluster, environment.slaves, wantedSlaves(demand, { min, max })) };
  });
  const { waiting, used } = demand;
  say(
    `${stack}: ${slaves} slaves, ${used.cpus.toFixed(1)} cpus and ${used.mem} MB used, ${waiting.cpus.toFixed(1)} cpus and ${waiting.mem} MB pending: ${wanted === slaves ? "no change" : `scaling to ${wanted}`}`,
  );
  if (wanted === slaves || dryRun) return 0;
  // Retrying a cancelled scale-in at every run would keep moving tasks.
  const abandonedMs = wanted < slaves ? (recorded?.abandonedMs ?? 0) : 0;
  const quietSeconds = Math.min(await secondsSinceUpdate(stack), (Date.now() - abandonedMs) / 1000);
  if (quietSeconds < coolDown) {
    say(
      `${stack}: not scaling, because the last update was ${quietSeconds.toFixed(0)} s ago (--cool-down ${coolDown})`,
    );
    return 0;
  }
  return resize(stack, slaves, wanted);
}

/** Adjusts the number of slaves to the load, once. @returns the exit code */
export function autoscale(stack: string, options: AutoscaleOptions): Promise<number> {
  return options.dryRun ? adjust(stack, options) : withStackLock(stack, () => adjust(stack, options));
}
