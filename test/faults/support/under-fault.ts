import { setTimeout as delay } from "node:timers/promises";
import { expect, TestRunner } from "vitest";
import { outputs } from "../../../cli/pulumi/stack";
import { ensure, until } from "../../cluster/support/until";
import { Cluster, led, stack } from "./cluster";
import { Ledger } from "./ledger";
import { Watch } from "./watch";

export interface Fault {
  /** Does it, and undoes it. */
  happens: (cluster: Cluster, untilWell: () => Promise<unknown>) => Promise<unknown>;
  /** How long all may take to be well again, in seconds. Default 120. */
  timeoutSeconds?: number;
  /** Target for the time without a leader, in seconds. The report marks a miss; the test passes. Default 40. */
  leaderlessSeconds?: number;
  /** Pages that may fail, since they are inside a machine when it goes. Default none. */
  lostPages?: number;
  /** No task of the app or the database may end. */
  keepsTasks?: boolean;
  /** Once all is well, every run of the job that falls due must happen. Takes half a minute more. */
  keepsSchedule?: boolean;
}

const tellEveryMs = 15_000;
/** A look is work for the cluster, which has enough to do. */
const lookEveryMs = 1_000;

/** Waits until the product itself finds nothing wrong, a row is written, the job has run and no task is doubled. @returns the tasks' containers */
async function isWell(cluster: Cluster, watch: Watch, ledger: Ledger, timeoutSeconds: number): Promise<string[]> {
  const rows = watch.acknowledged.length;
  const runs = (await ledger.ids("runs").catch(() => [])).length;
  const values = await outputs(stack);
  const look = async () => {
    ensure(watch.acknowledged.length > rows, "no row was written");
    ensure((await ledger.ids("runs")).length > runs, "the job has not run");
    const wrong = await cluster.troubles(values);
    ensure(wrong === "", wrong);
    const containers = await ledger.containers(values);
    ensure(containers.length === 3, `two instances and a database have ${containers.length} containers`);
    return containers;
  };
  let told = Date.now();
  return until("all to be well", timeoutSeconds, () =>
    look().catch(async (error: Error) => {
      if (Date.now() - told > tellEveryMs) {
        told = Date.now();
        console.log(`not well yet: ${error.message}`);
      }
      await delay(lookEveryMs);
      throw error;
    }),
  );
}

/** Ids that are there more than once. */
const doubled = (ids: readonly string[]) => ids.filter((id, i) => ids.indexOf(id) !== i);

/** Has a fault happen under load, looks for what was lost or done twice, and writes down what it has cost. */
export async function underFault(fault: Fault): Promise<void> {
  const { happens, timeoutSeconds = 120, leaderlessSeconds = 40, lostPages = 0 } = fault;
  const cluster = await Cluster.running();
  const ledger = await Ledger.open(cluster);
  await until("a cluster without troubles", 180, async () => {
    const wrong = await cluster.troubles();
    ensure(wrong === "", wrong);
    return true;
  });
  await ledger.spread();
  const watch = new Watch(cluster);
  const untilWell = () => isWell(cluster, watch, ledger, timeoutSeconds);
  let recoverySeconds: number;
  try {
    const before = await untilWell();
    await happens(cluster, untilWell);
    const over = Date.now();
    const after = await untilWell();
    if (fault.keepsTasks) expect.soft(after, "containers of tasks").toEqual(before);
    recoverySeconds = (Date.now() - over) / 1000;
    if (fault.keepsSchedule) expect.soft(await ledger.gaps(), "gaps between runs of the job").toEqual([]);
  } catch (error) {
    // Or every later fault would fail, too.
    await cluster.powerOn(...cluster.names("core"), ...cluster.names("slave")).catch(() => {});
    throw error;
  } finally {
    await watch.stop();
  }
  const { pages, acknowledged, defined, leaderless } = watch;
  const rows = await ledger.ids("rows");
  const cost = {
    ...{ recoverySeconds, leaderlessSeconds: led.map((service) => leaderless[service]), rows: acknowledged.length },
    targetSeconds: leaderlessSeconds,
    pages: { asked: pages.requests, failed: pages.failures.length, slowestMs: pages.slowestMs },
  };
  console.log(JSON.stringify(cost), ...pages.failures.slice(0, 3));
  const test = TestRunner.getCurrentTest();
  if (test) test.meta.cost = cost;
  const known = new Set(rows);
  expect(acknowledged.filter((row) => !known.has(row))).toEqual([]);
  expect(await watch.lostDefinitions()).toEqual([]);
  expect(Math.min(defined.apps.length, defined.jobs.length), "apps and jobs that were made").toBeGreaterThan(0);
  expect(doubled(rows)).toEqual([]);
  expect(doubled(await ledger.ids("runs"))).toEqual([]);
  // That is what a proxy without instances answers: such a page was inside no machine that went.
  if (lostPages === 1) expect(pages.failures.join()).not.toContain("status 503");
  expect(pages.failures.slice(lostPages)).toEqual([]);
}
