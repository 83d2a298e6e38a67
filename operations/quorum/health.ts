import { type Dial, get } from "@drover/lib/http/tunnel";
import { mesosMasterPort } from "@drover/lib/ports";
import { type BrickHeal, parseHeal } from "../gluster/parse";
import { GlusterServer } from "../gluster/server";
import { type Member, zooKeeperMode } from "../ready/checks";
import { ClusterLink } from "../ready/link";
import type { SshTarget } from "../ssh/connection";

const questionLimitMs = 3_000;

/**
 * Why the master on a machine could not stand in for another one; undefined when its log has all that was decided and it
 * knows who leads. One that cannot use ZooKeeper still has its log.
 */
export async function masterProblem(dial: Dial, { hostname, address }: Member): Promise<string | undefined> {
  const ask = (path: string) => get(dial, address, mesosMasterPort, path, questionLimitMs);
  try {
    const metrics = JSON.parse((await ask("/metrics/snapshot")).body) as Record<string, number>;
    const isRecovered = metrics["registrar/log/recovered"] === 1;
    if (!isRecovered) return `the Mesos master on ${hostname} has not caught up with the log`;
    const { status } = await ask("/master/redirect");
    return status === 307 ? undefined : `the Mesos master on ${hostname} has no leader: it answers ${status}`;
  } catch (error) {
    return `the Mesos master on ${hostname} does not answer: ${(error as Error).message}`;
  }
}

/** Why the member of ZooKeeper on a machine has no vote; undefined when it has. */
export async function zooKeeperProblem(dial: Dial, member: Member): Promise<string | undefined> {
  return zooKeeperMode(dial, member).then(
    () => undefined,
    (error: Error) => `ZooKeeper on ${member.hostname} does not serve: ${error.message}`,
  );
}

/**
 * What the shared volume lacks without a machine.
 * @param spared address of the machine; undefined when none is to go
 */
export function volumeProblems(bricks: readonly BrickHeal[], spared: string | undefined): string[] {
  const isSpared = ({ brick }: BrickHeal) => brick.split(":")[0] === spared;
  const away = bricks.filter((brick) => !brick.connected && !isSpared(brick)).map(({ brick }) => brick);
  // What a machine that is away has missed is healed once it is back; what one that is there has not passed on is lost.
  const mustBeHealed = spared === undefined || bricks.some((brick) => isSpared(brick) && brick.connected);
  const pending = Math.max(0, ...bricks.map((brick) => brick.pending));
  const split = bricks.some(({ splitBrain }) => splitBrain > 0);
  return [
    ...(bricks.length === 0 ? ["gluster tells nothing of the shared volume"] : []),
    ...(away.length > 0 ? [`copies of the shared volume do not answer: ${away.join(", ")}`] : []),
    ...(pending > 0 && mustBeHealed ? [`the shared volume has ${pending} entries to heal`] : []),
    ...(split ? ["the shared volume has files of which no copy is right for sure"] : []),
  ];
}

/** Asks the first server that answers. */
async function lookAtVolume(ways: readonly SshTarget[], volume: string, spared: string | undefined): Promise<string[]> {
  const problems: string[] = [];
  for (const way of ways) {
    let server: GlusterServer | undefined;
    try {
      server = await GlusterServer.connect(way);
      return volumeProblems(parseHeal(await server.gluster("volume", "heal", volume, "info", "summary")), spared);
    } catch (error) {
      problems.push((error as Error).message);
    } finally {
      server?.close();
    }
  }
  return problems;
}

/** What is looked at. */
export interface Quorum {
  core: readonly SshTarget[];
  /** All core machines, where `core` has the way to only some of them. */
  members?: readonly Member[];
  /** Name of the shared volume, where it has several copies. */
  volume?: string;
}

/**
 * One look at what keeps the cluster's data: ZooKeeper, the log of Mesos' masters, the shared volume.
 * @param spared name of the machine that is to go: whether it is well does not matter
 * @returns what is not as it must be; nothing when the others are healthy and in step
 */
export async function quorumProblems({ core, members = core, volume }: Quorum, spared?: string): Promise<string[]> {
  const others = members.filter(({ hostname }) => hostname !== spared);
  if (others.length === 0) return [`${spared} is the only core machine: all that the cluster knows is on it`];
  const ways = [...core].sort((a, b) => Number(a.hostname === spared) - Number(b.hostname === spared));
  const link = new ClusterLink(ways);
  try {
    const address = core.find(({ hostname }) => hostname === spared)?.address;
    const looks = await Promise.all([
      ...others.flatMap((member) => [zooKeeperProblem(link.dial, member), masterProblem(link.dial, member)]),
      volume ? lookAtVolume(ways, volume, address) : [],
    ]);
    return looks.flat().filter((problem) => problem !== undefined);
  } finally {
    link.close();
  }
}
