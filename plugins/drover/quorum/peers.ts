import type { Dial, Member } from "@drover/lib/http/tunnel";
import { retry } from "@drover/lib/poll";
import { mesosMasterPort, zooKeeperPort } from "@drover/lib/ports";
import { ClusterLink } from "@drover/lib/remote/link";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { masterProblem, zooKeeperProblem } from "../../../operations/quorum/health";

/** One ZooKeeper server or Mesos master. */
export interface QuorumMember {
  container: string;
  hostname: string;
}

const pollMs = 1_000;

/** @throws Error when no machine can be reached, since every member would then seem to be down */
async function withLink<T>(targets: readonly SshTarget[], work: (dial: Dial) => Promise<T>): Promise<T> {
  const link = new ClusterLink(targets);
  try {
    await link.keyring();
    return await work(link.dial);
  } finally {
    link.close();
  }
}

const problemOf = (container: string) => (container === "zookeeper" ? zooKeeperProblem : masterProblem);

/**
 * Checks the other members of the same service once. Other services do not count, because they lose no vote.
 * @param targets the machines to tunnel through
 * @returns their problems; empty when this member is already out of the quorum, so that stopping it costs nothing
 */
export async function peerProblems(
  { container, hostname }: QuorumMember,
  members: readonly Member[],
  targets: readonly SshTarget[],
): Promise<string[]> {
  try {
    const problems = await withLink(targets, (dial) =>
      Promise.all(members.map((member) => problemOf(container)(dial, member))),
    );
    const isOut = problems[members.findIndex((member) => member.hostname === hostname)] !== undefined;
    return isOut ? [] : problems.filter((problem) => problem !== undefined);
  } catch (error) {
    return [(error as Error).message];
  }
}

/** Whether a member serves in a quorum. @throws Error when the cluster cannot be reached */
export function isInQuorum(container: string, member: Member, targets: readonly SshTarget[]): Promise<boolean> {
  return withLink(targets, async (dial) => (await problemOf(container)(dial, member)) === undefined);
}

/**
 * Whether the service accepts connections on all of the other machines, with or without a leader.
 * @throws Error when the cluster cannot be reached before the timeout
 */
export async function peersAreListening(
  container: string,
  others: readonly Member[],
  targets: readonly SshTarget[],
  timeoutMs: number,
): Promise<boolean> {
  const port = container === "zookeeper" ? zooKeeperPort : mesosMasterPort;
  const probe = async (dial: Dial) => {
    const results = await Promise.allSettled(others.map(async ({ address }) => (await dial(address, port)).destroy()));
    return results.every(({ status }) => status === "fulfilled");
  };
  return retry(() => withLink(targets, probe), { timeoutMs: timeoutMs, intervalMs: pollMs });
}
