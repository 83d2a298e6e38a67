import { ChronosClient } from "@drover/lib/chronos/client";
import type { JobStatus } from "@drover/lib/chronos/job-status";
import { formatDuration } from "@drover/lib/duration";
import { describeCanary } from "@drover/lib/marathon/canary";
import type { Service } from "@drover/lib/marathon/services";
import { describeVerdict, isProblem, type Verdict, type VerdictContext, verdictOf } from "@drover/lib/verdict/verdict";
import { readServices } from "../apps/find";
import type { RunningCluster } from "../cluster/cluster";
import type { Finding } from "../terminal/format";
import { someOf } from "./edge";

/** The leading master's `/state-summary`. */
interface MesosState {
  /** The master's own address. */
  hostname: string;
  slaves: { hostname: string; active: boolean; deactivated?: boolean; attributes?: { machine?: string } }[];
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
  outputs: RunningCluster["outputs"],
  lostAt: number | undefined,
  now: number,
): Finding {
  const active = new Set(slaves.filter((slave) => slave.active).map(({ hostname }) => hostname));
  const deactivated = new Set(slaves.filter((slave) => slave.deactivated).map(({ hostname }) => hostname));
  const inactive = outputs.machines.filter(({ role, address }) => role === "slave" && !active.has(address));
  const ok = active.size >= outputs.slaves && inactive.length === 0;
  const count = `${active.size} of ${outputs.slaves} active`;
  if (ok) return { what: "slaves", ok, text: count };
  // Only Mesos knows the members of scale sets.
  const members = slaves
    .filter(({ hostname }) => !active.has(hostname) && !outputs.machines.some(({ role }) => role === "slave"))
    .map(({ hostname, attributes }) => ({ hostname: attributes?.machine ?? hostname, address: hostname }));
  const names = (isDrained: boolean) =>
    [...inactive, ...members]
      .filter(({ address }) => deactivated.has(address) === isDrained)
      .map(({ hostname }) => hostname);
  const [missing, drained] = [names(false), names(true)];
  const text = [
    count,
    ...(drained.length > 0 ? [`drained (see \`drover undrain\`): ${drained.join(", ")}`] : []),
    ...(missing.length > 0 ? [`missing: ${missing.join(", ")}`] : []),
  ].join("; ");
  return { what: "slaves", ok, text: drained.length > 0 && missing.length === 0 ? text : text + lasting(lostAt, now) };
}

/** Lists the apps and pods that do not work, with the reasons. Those that are starting only cause a warning. */
export function appsFinding(services: readonly Service[], context: VerdictContext, now: number): Finding {
  const all = services.map((service) => ({ name: service.id.slice(1), verdict: verdictOf(service, context, now) }));
  const described = (wanted: (verdict: Verdict) => boolean): string[] =>
    all
      .filter(({ verdict }) => wanted(verdict))
      .map(({ name, verdict }) => `${name}: ${describeVerdict(verdict, now)}`);
  const [problems, starting] = [described(isProblem), described(({ state }) => state === "starting")];
  const what = "apps";
  if (problems.length > 0) return { what, ok: false, text: someOf(problems) };
  if (starting.length > 0) return { what, ok: true, isWarning: true, text: `still starting: ${someOf(starting)}` };
  const stopped = all.filter(({ verdict }) => verdict.state === "stopped").length;
  return { what, ok: true, text: `${all.length - stopped} healthy${stopped > 0 ? `, ${stopped} stopped` : ""}` };
}

/** Warns about canaries that are pending or have failed. The old version is serving, so the cluster is healthy. */
export function canaryFindings(services: readonly Service[], now: number): Finding[] {
  const lines = services.flatMap(({ id, canary }) => (canary ? `${id.slice(1)}: ${describeCanary(canary, now)}` : []));
  return lines.length > 0 ? [{ what: "canaries", ok: true, isWarning: true, text: someOf(lines) }] : [];
}

/** Warns about jobs that failed or are stuck. They do not make the cluster unhealthy. */
export function jobsFinding(jobs: readonly JobStatus[], now: number): Finding {
  const problems = jobs.flatMap((job) => {
    const verdict = verdictOf(job, {}, now);
    const [only, ...more] = verdict.reasons;
    if (!isProblem(verdict)) return [];
    if (only?.state !== "failing" || more.length > 0) return `${job.name}: ${describeVerdict(verdict, now)}`;
    const age = formatDuration(now - Date.parse(only.since ?? ""));
    return `${job.name} ${only.text.replace(/^the last run failed/, `failed ${age} ago`)}`;
  });
  if (problems.length === 0) return { what: "jobs", ok: true, text: `${jobs.length}, none failing` };
  return { what: "jobs", ok: true, isWarning: true, text: `warning: ${someOf(problems)}` };
}

async function mesosFindings(cluster: RunningCluster): Promise<Finding[]> {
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

async function marathonFindings(cluster: RunningCluster): Promise<Finding[]> {
  const [leader = "", { services, context }] = await Promise.all([cluster.marathon.leader(), readServices(cluster)]);
  return [
    {
      what: "marathon",
      ok: leader !== "",
      text: leader ? `leader ${cluster.machineName(hostOf(leader))}` : "no leader",
    },
    appsFinding(services, context, Date.now()),
    ...canaryFindings(services, Date.now()),
  ];
}

async function chronosFindings(cluster: RunningCluster): Promise<Finding[]> {
  const [{ leader }, jobs] = await Promise.all([
    cluster.request<{ leader: string }>("chronos", "/v1/scheduler/leader"),
    new ChronosClient((path) => cluster.request("chronos", path)).statuses(),
  ]);
  const text = leader ? `leader ${cluster.machineName(hostOf(leader))}` : "no leader";
  return [{ what: "chronos", ok: Boolean(leader), text }, jobsFinding(jobs, Date.now())];
}

/** "10.77.0.10" of "10.77.0.10:8080". */
const hostOf = (leader: string) => leader.replace(/:\d+$/, "");

/** Checks Mesos, Marathon and Chronos. A service that does not respond is a failed check. */
export async function serviceFindings(cluster: RunningCluster): Promise<Finding[]> {
  const checks = { mesos: mesosFindings, marathon: marathonFindings, chronos: chronosFindings };
  const found = await Promise.all(
    Object.entries(checks).map(([what, check]) =>
      check(cluster).catch((error: Error): Finding[] => [{ what, ok: false, text: error.message }]),
    ),
  );
  return found.flat();
}
