import { appTrouble } from "@drover/lib/marathon/trouble";
import type { App, QueueEntry } from "@drover/lib/marathon/types";
import type { Cluster } from "../cluster/cluster";
import type { Finding } from "../terminal/format";
import { formatDuration } from "../terminal/format";

/** Apps that are named before the rest is only counted. */
const shownApps = 5;

/** What the leading master says of the slaves. */
interface MesosState {
  /** The master's own address. */
  hostname: string;
  slaves: { hostname: string; active: boolean; deactivated?: boolean }[];
}

/** Agents that Mesos has given up, as the master keeps them in its registry. */
interface Registry {
  unreachable?: { slaves?: { timestamp: { nanoseconds: number } }[] };
}

const lasting = (since: number | undefined, now: number) => (since ? `, for ${formatDuration(now - since)}` : "");

/**
 * Slaves alive against those that there are to be.
 * @param lostAt when the last one was lost, in milliseconds
 */
export function slavesFinding(
  { slaves }: MesosState,
  outputs: Cluster["outputs"],
  lostAt: number | undefined,
  now: number,
): Finding {
  const active = new Set(slaves.filter((slave) => slave.active).map(({ hostname }) => hostname));
  const deactivated = new Set(slaves.filter((slave) => slave.deactivated).map(({ hostname }) => hostname));
  const away = outputs.machines.filter(({ role, address }) => role === "slave" && !active.has(address));
  const ok = active.size >= outputs.slaves && away.length === 0;
  const alive = `${active.size} of ${outputs.slaves} alive`;
  if (ok) return { what: "slaves", ok, text: alive };
  const names = (isDrained: boolean) =>
    away.filter(({ address }) => deactivated.has(address) === isDrained).map(({ hostname }) => hostname);
  const [missing, drained] = [names(false), names(true)];
  const text = [
    alive,
    ...(drained.length > 0 ? [`drained, until \`drover undrain\`: ${drained.join(", ")}`] : []),
    ...(missing.length > 0 ? [`missing: ${missing.join(", ")}`] : []),
  ].join("; ");
  return { what: "slaves", ok, text: drained.length > 0 && missing.length === 0 ? text : text + lasting(lostAt, now) };
}

/** Apps that are not as they are wanted, and why. */
export function appsFinding(apps: readonly App[], queue: readonly QueueEntry[], now: number): Finding {
  const troubles = apps.flatMap((app) => {
    const trouble = appTrouble(app, queue);
    const since = trouble?.since === undefined ? undefined : Date.parse(trouble.since);
    return trouble ? [`${app.id.slice(1)}: ${trouble.text}${lasting(since, now)}`] : [];
  });
  if (troubles.length === 0) return { what: "apps", ok: true, text: `${apps.length}, all well` };
  const more = troubles.length > shownApps ? [`… ${troubles.length} in all`] : [];
  return { what: "apps", ok: false, text: [...troubles.slice(0, shownApps), ...more].join("; ") };
}

async function mesosFindings(cluster: Cluster): Promise<Finding[]> {
  const [state, registry] = await Promise.all([
    cluster.request<MesosState>("mesos", "/state-summary"),
    cluster.request<Registry>("mesos", "/registrar(1)/registry"),
  ]);
  const lost = (registry.unreachable?.slaves ?? []).map(({ timestamp }) => timestamp.nanoseconds / 1e6);
  const lostAt = lost.length > 0 ? Math.max(...lost) : undefined;
  return [
    { what: "mesos", ok: true, text: `${cluster.machineName(state.hostname)} leads` },
    slavesFinding(state, cluster.outputs, lostAt, Date.now()),
  ];
}

async function marathonFindings(cluster: Cluster): Promise<Finding[]> {
  const { marathon } = cluster;
  const [leader = "", apps, queue] = await Promise.all([
    marathon.leader(),
    marathon.apps(["apps.counts", "apps.deployments", "apps.lastTaskFailure"]),
    marathon.queue(),
  ]);
  return [
    {
      what: "marathon",
      ok: leader !== "",
      text: leader ? `${cluster.machineName(hostOf(leader))} leads` : "nobody leads",
    },
    appsFinding(apps, queue, Date.now()),
  ];
}

async function chronosFindings(cluster: Cluster): Promise<Finding[]> {
  const { leader } = await cluster.request<{ leader: string }>("chronos", "/v1/scheduler/leader");
  const text = leader ? `${cluster.machineName(hostOf(leader))} leads` : "nobody leads";
  return [{ what: "chronos", ok: Boolean(leader), text }];
}

/** "10.77.0.10" of "10.77.0.10:8080". */
const hostOf = (leader: string) => leader.replace(/:\d+$/, "");

/** What the three services behind the front door say, each for itself: one that does not answer is a finding, too. */
export async function serviceFindings(cluster: Cluster): Promise<Finding[]> {
  const looks = { mesos: mesosFindings, marathon: marathonFindings, chronos: chronosFindings };
  const found = await Promise.all(
    Object.entries(looks).map(([what, look]) =>
      look(cluster).catch((error: Error): Finding[] => [{ what, ok: false, text: error.message }]),
    ),
  );
  return found.flat();
}
