import { type Dial, get, type Member } from "@drover/lib/http/tunnel";
import { mesosMasterPort } from "@drover/lib/ports";
import { ClusterLink } from "@drover/lib/remote/link";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { type BrickHeal, parseHeal } from "../gluster/parse";
import { GlusterServer } from "../gluster/server";
import { probeTimeoutMs, zooKeeperMode } from "../ready/checks";

/**
 * Why a master could not take over from another; undefined when its replicated log is recovered and it knows the leader.
 * Both are checked, because a master that cannot reach ZooKeeper still has its log.
 */
export async function masterProblem(dial: Dial, { hostname, address }: Member): Promise<string | undefined> {
  const request = (path: string) => get(dial, address, mesosMasterPort, path, probeTimeoutMs());
  try {
    const snapshot = await request("/metrics/snapshot");
    if (snapshot.status !== 200) return `the Mesos master on ${hostname} is not ready: HTTP ${snapshot.status}`;
    const metrics = JSON.parse(snapshot.body) as Record<string, number>;
    const isRecovered = metrics["registrar/log/recovered"] === 1;
    if (!isRecovered) return `the Mesos master on ${hostname} has not recovered its replicated log`;
    const { status } = await request("/master/redirect");
    return status === 307 ? undefined : `the Mesos master on ${hostname} has no leader: HTTP ${status}`;
  } catch (error) {
    return `the Mesos master on ${hostname} is not responding: ${(error as Error).message}`;
  }
}

/** Why a ZooKeeper server is not in the quorum; undefined when it is. */
export async function zooKeeperProblem(dial: Dial, member: Member): Promise<string | undefined> {
  return zooKeeperMode(dial, member).then(
    () => undefined,
    (error: Error) => `ZooKeeper on ${member.hostname} is not serving: ${error.message}`,
  );
}

/**
 * The shared volume's problems, ignoring one machine.
 * @param excluded the address of the machine that will be removed, if any
 */
export function volumeProblems(bricks: readonly BrickHeal[], excluded: string | undefined): string[] {
  const isExcluded = ({ brick }: BrickHeal) => brick.split(":")[0] === excluded;
  const down = bricks.filter((brick) => !brick.connected && !isExcluded(brick)).map(({ brick }) => brick);
  // A machine that is down heals when it returns. One that is up may hold the only copy of the pending entries.
  const mustBeHealed = excluded === undefined || bricks.some((brick) => isExcluded(brick) && brick.connected);
  const pending = Math.max(0, ...bricks.map((brick) => brick.pending));
  const split = bricks.some(({ splitBrain }) => splitBrain > 0);
  return [
    ...(bricks.length === 0 ? ["gluster reports no bricks for the shared volume"] : []),
    ...(down.length > 0 ? [`bricks of the shared volume are down: ${down.join(", ")}`] : []),
    ...(pending > 0 && mustBeHealed ? [`the shared volume has ${pending} entries to heal`] : []),
    ...(split ? ["the shared volume has files in split brain"] : []),
  ];
}

/** Queries the first GlusterFS server that responds. */
async function checkVolume(
  targets: readonly SshTarget[],
  volume: string,
  excluded: string | undefined,
): Promise<string[]> {
  const problems: string[] = [];
  for (const target of targets) {
    let server: GlusterServer | undefined;
    try {
      server = await GlusterServer.connect(target);
      return volumeProblems(parseHeal(await server.gluster("volume", "heal", volume, "info", "summary")), excluded);
    } catch (error) {
      problems.push((error as Error).message);
    } finally {
      server?.close();
    }
  }
  return problems;
}

/** The machines and the volume to check. */
export interface Quorum {
  core: readonly SshTarget[];
  /** All core machines, if `core` has SSH targets for only some of them. */
  members?: readonly Member[];
  /** The shared volume's name, if it is replicated. */
  volume?: string;
}

/**
 * Checks the cluster's replicated data once: ZooKeeper, the Mesos replicated log and the shared volume.
 * @param excluded the hostname of a machine that will be removed, whose health is ignored
 * @returns the problems; empty when the other machines are healthy and in sync
 */
export async function quorumProblems({ core, members = core, volume }: Quorum, excluded?: string): Promise<string[]> {
  const others = members.filter(({ hostname }) => hostname !== excluded);
  if (others.length === 0) return [`${excluded} is the only core machine and holds all of the cluster's state`];
  const targets = [...core].sort((a, b) => Number(a.hostname === excluded) - Number(b.hostname === excluded));
  const link = new ClusterLink(targets);
  try {
    const address = core.find(({ hostname }) => hostname === excluded)?.address;
    const results = await Promise.all([
      ...others.flatMap((member) => [zooKeeperProblem(link.dial, member), masterProblem(link.dial, member)]),
      volume ? checkVolume(targets, volume, address) : [],
    ]);
    return results.flat().filter((problem) => problem !== undefined);
  } finally {
    link.close();
  }
}
