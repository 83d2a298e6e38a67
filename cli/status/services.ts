import { healthEmbeds, whyUnhealthy } from "@drover/lib/marathon/app-health";
import type { App, QueueEntry } from "@drover/lib/marathon/types";
import type { MachineName } from "@drover/lib/marathon/why-waiting";
import type { Cluster } from "../cluster/cluster";
import { allJobs, hasFailed, type Job, lastRun } from "../jobs/jobs";
import type { Finding } from "../terminal/format";
import { formatDuration } from "../terminal/format";
import { someOf } from "./edge";

/** The leading master's `/state-summary`. */
interface MesosState {
  /** The master's own address. */
  hostname: string;
  slaves: { hostname: string; active: boolean; deactivated?: boolean }[];
}

/** The unreachable agents in the master's registry. */
interface Registry {
  unreachable?: { slaves?: { timestamp: { nanoseconds: number } }[] };
}

const lasting = (since: number | undefined, now: number) => (since ? `, for ${formatDuration(now - since)}` : "");

/**
 * Compares the active slaves with the configured ones.
 * @param lostAt when the last slave became unreachable, in milliseconds
 */
export function slavesFinding(
  { slaves }: MesosState,
  outputs: Cluster["outputs"],
  lostAt: number | undefined,
  now: number,
): Finding {
  const active = new Set(slaves.filter((slave) => slave.active).map(({ hostname }) => hostname));
  const deactivated = new Set(slaves.filter((slave) => slave.deactivated).map(({ hostname }) => hostname));
  const inactive = outputs.machines.filter(({ role, address }) => role === "slave" && !active.has(address));
  const ok = active.size >= outputs.slaves && inactive.length === 0;
  const count = `${active.size} of ${outputs.slaves} active`;
  if (ok) return { what: "slaves", ok, text: count };
  const names = (isDrained: boolean) =>
    inactive.filter(({ address }) => deactivated.has(address) === isDrained).map(({ hostname }) => hostname);
  const [missing, drained] = [names(false), names(true)];
  const text = [
    count,
    ...(drained.length > 0 ? [`drained (see \`drover undrain\`): ${drained.join(", ")}`] : []),
    ...(missing.length > 0 ? [`missing: ${missing.join(", ")}`] : []),
  ].join("; ");
  return { what: "slaves", ok, text: drained.length > 0 && missing.length === 0 ? text : text + lasting(lostAt, now) };
}

/** Lists the unhealthy apps with the reasons. */
export function appsFinding(
  apps: readonly App[],
  queue: readonly QueueEntry[],
  now: number,
  machineName?: MachineName,
): Finding {
  const problems = apps.flatMap((app) => {
    const problem = whyUnhealthy(app, queue, machineName);
    const since = problem?.since === undefined ? undefined : Date.parse(problem.since);
    return problem ? [`${app.id.slice(1)}: ${problem.text}${lasting(since, now)}`] : [];
  });
  if (problems.length === 0) return { what: "apps", ok: true, text: `${apps.length} healthy` };
  return { what: "apps", ok: false, text: someOf(problems) };
}

/** Warns about enabled jobs whose last run failed. They do not make the cluster unhealthy. */
export function jobsFinding(jobs: readonly Job[], now: number): Finding {
  const failed = jobs
    .filter((job) => hasFailed(job) && job.state !== "disabled")
    .map((job) => `${job.name} ${lastRun(job, now)}${job.failure ? `: ${job.failure}` : ""}`);
  if (failed.length === 0) return { what: "jobs", ok: true, text: `${jobs.length}, none failing` };
  return { what: "jobs", ok: true, isWarning: true, text: `warning: ${someOf(failed)}` };
}

async function mesosFindings(cluster: Cluster): Promise<Finding[]> {
  const [state, registry] = await Promise.all([
    cluster.request<MesosState>("mesos", "/state-summary"),
    cluster.request<Registry>("mesos", "/registrar(1)/registry"),
  ]);
  const lost = (registry.unreachable?.slaves ?? []).map(({ timestamp }) => timestamp.nanoseconds / 1e6);
  const lostAt = lost.length > 0 ? Math.max(...lost) : undefined;
  return [
    { what: "mesos", ok: true, text: `leader ${cluster.machineName(state.hostname)}` },
    slavesFinding(state, cluster.outputs, lostAt, Date.now()),
  ];
}

async function marathonFindings(cluster: Cluster): Promise<Finding[]> {
  const { marathon } = cluster;
  const [leader = "", apps, queue] = await Promise.all([
    marathon.leader(),
    marathon.apps(healthEmbeds),
    marathon.queue(),
  ]);
  return [
    {
      what: "marathon",
      ok: leader !== "",
      text: leader ? `leader ${cluster.machineName(hostOf(leader))}` : "no leader",
    },
    appsFinding(apps, queue, Date.now(), (address) => cluster.machineName(address)),
  ];
}

async function chronosFindings(cluster: Cluster): Promise<Finding[]> {
  const [{ leader }, jobs] = await Promise.all([
    cluster.request<{ leader: string }>("chronos", "/v1/scheduler/leader"),
    allJobs(cluster),
  ]);
  const text = leader ? `leader ${cluster.machineName(hostOf(leader))}` : "no leader";
  return [{ what: "chronos", ok: Boolean(leader), text }, jobsFinding(jobs, Date.now())];
}

/** "10.77.0.10" of "10.77.0.10:8080". */
const hostOf = (leader: string) => leader.replace(/:\d+$/, "");

/** Checks Mesos, Marathon and Chronos. A service that does not respond is a failed check. */
export async function serviceFindings(cluster: Cluster): Promise<Finding[]> {
  const checks = { mesos: mesosFindings, marathon: marathonFindings, chronos: chronosFindings };
  const found = await Promise.all(
    Object.entries(checks).map(([what, check]) =>
      check(cluster).catch((error: Error): Finding[] => [{ what, ok: false, text: error.message }]),
    ),
  );
  return found.flat();
}
