import { retry } from "@drover/lib/poll";
import { expect, TestRunner } from "vitest";
import { outputs } from "../../../cli/pulumi/stack";
import { ensure, until } from "../../cluster/support/until";
import { ClientTraffic } from "./client-traffic";
import { electedServices, FaultCluster, stack } from "./cluster";
import { Ledger } from "./ledger";

export interface Fault {
  /** Injects the fault, and removes it. */
  inject: (cluster: FaultCluster, waitUntilHealthy: () => Promise<unknown>) => Promise<unknown>;
  /** How long the cluster may take to recover. Default 120. */
  timeoutSeconds?: number;
  /** Target for the time without a leader, in seconds. The report marks a miss; the test passes. Default 40. */
  leaderlessSeconds?: number;
  /** How many requests may fail because they are in flight on a machine that goes down. Default 0. */
  allowedFailures?: number;
  /** No task of the app or the database may restart. */
  keepsTasks?: boolean;
  /** Watches the job for half a minute after recovery. The report marks a skipped run. */
  watchesJob?: boolean;
}

const logIntervalMs = 15_000;
/** Each check puts load on the recovering cluster. */
const checkIntervalMs = 1_000;

/**
 * Waits until `status` reports no problems, a row is written, the job has run and no task is duplicated.
 * @returns the tasks' containers
 */
async function waitForRecovery(
  cluster: FaultCluster,
  traffic: ClientTraffic,
  ledger: Ledger,
  timeoutSeconds: number,
): Promise<string[]> {
  const rows = traffic.acknowledged.length;
  const runs = (await ledger.ids("runs").catch(() => [])).length;
  const values = await outputs(stack);
  const check = async () => {
    ensure(traffic.acknowledged.length > rows, "no row was written");
    ensure((await ledger.ids("runs")).length > runs, "the job has not run");
    const problems = await cluster.problems(values);
    ensure(problems === "", problems);
    const containers = await ledger.containers(values);
    ensure(containers.length === 3, `two instances and a database have ${containers.length} containers`);
    return containers;
  };
  let loggedMs = Date.now();
  const checkAndLog = () =>
    check().catch((error: Error) => {
      if (Date.now() - loggedMs > logIntervalMs) {
        loggedMs = Date.now();
        console.log(`not healthy yet: ${error.message}`);
      }
      throw error;
    });
  return retry(checkAndLog, { timeoutMs: timeoutSeconds * 1000, intervalMs: checkIntervalMs });
}

const duplicates = (ids: readonly string[]) => ids.filter((id, i) => ids.indexOf(id) !== i);

/** Injects a fault under load, checks that nothing was lost or duplicated, and records the impact. */
export async function underFault(fault: Fault): Promise<void> {
  const { inject, timeoutSeconds = 120, leaderlessSeconds = 40, allowedFailures = 0 } = fault;
  const cluster = await FaultCluster.running();
  const ledger = await Ledger.open(cluster);
  await until("a healthy cluster", 180, async () => {
    const problems = await cluster.problems();
    ensure(problems === "", problems);
    return true;
  });
  await ledger.spread();
  const traffic = new ClientTraffic(cluster);
  const waitUntilHealthy = () => waitForRecovery(cluster, traffic, ledger, timeoutSeconds);
  let recoverySeconds: number;
  let jobIntervalSeconds: number | undefined;
  try {
    const before = await waitUntilHealthy();
    await inject(cluster, waitUntilHealthy);
    const faultEndedMs = Date.now();
    const after = await waitUntilHealthy();
    if (fault.keepsTasks) expect.soft(after, `containers, after ${await ledger.lastFailures()}`).toEqual(before);
    recoverySeconds = (Date.now() - faultEndedMs) / 1000;
    if (fault.watchesJob) jobIntervalSeconds = await ledger.watchJob();
  } catch (error) {
    // Otherwise every later test would fail too.
    await cluster.powerOn(...cluster.names("core"), ...cluster.names("slave")).catch(() => {});
    throw error;
  } finally {
    await traffic.stop();
  }
  const { pages, acknowledged, defined, leaderless } = traffic;
  const rows = await ledger.ids("rows");
  const cost = {
    recoverySeconds,
    jobIntervalSeconds,
    leaderlessSeconds: electedServices.map((service) => leaderless[service]),
    rows: acknowledged.length,
    targetSeconds: leaderlessSeconds,
    pages: { requests: pages.requests, failed: pages.failures.length, slowestMs: pages.slowestMs },
  };
  console.log(JSON.stringify(cost), ...pages.failures.slice(0, 3));
  const test = TestRunner.getCurrentTest();
  if (test) test.meta.cost = cost;
  const known = new Set(rows);
  expect(acknowledged.filter((row) => !known.has(row))).toEqual([]);
  expect(await traffic.lostDefinitions()).toEqual([]);
  expect(Math.min(defined.apps.length, defined.jobs.length), "apps and jobs that were created").toBeGreaterThan(0);
  expect(duplicates(rows)).toEqual([]);
  expect(duplicates(await ledger.ids("runs"))).toEqual([]);
  // 503 comes from a proxy without instances, not from a request that was in flight on the failed machine.
  if (allowedFailures === 1) expect(pages.failures.join()).not.toContain("status 503");
  expect(pages.failures.slice(allowedFailures)).toEqual([]);
}
