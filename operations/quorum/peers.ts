import { setTimeout as delay } from "node:timers/promises";
import type { Dial } from "@drover/lib/http/tunnel";
import { mesosMasterPort, zooKeeperPort } from "@drover/lib/ports";
import type { Member } from "../ready/checks";
import { ClusterLink } from "../ready/link";
import type { SshTarget } from "../ssh/connection";
import { masterProblem, zooKeeperProblem } from "./health";

/** One member of ZooKeeper, or one master. */
export interface Voter {
  container: string;
  hostname: string;
}

const pollMs = 1_000;

/** @throws Error when no machine can be reached, since every member would then seem to be down */
async function withLink<T>(ways: readonly SshTarget[], work: (dial: Dial) => Promise<T>): Promise<T> {
  const link = new ClusterLink(ways);
  try {
    await link.keyring();
    return await work(link.dial);
  } finally {
    link.close();
  }
}

const problemOf = (container: string) => (container === "zookeeper" ? zooKeeperProblem : masterProblem);

/**
 * One look at the other members of a voter's own service. Other services do not count: they lose no vote by it.
 * @param ways machines through which the members can be asked
 * @returns what they lack to do without it; nothing when it is out itself, and so costs nothing by going
 */
export async function peerProblems(
  { container, hostname }: Voter,
  members: readonly Member[],
  ways: readonly SshTarget[],
): Promise<string[]> {
  try {
    const problems = await withLink(ways, (dial) =>
      Promise.all(members.map((member) => problemOf(container)(dial, member))),
    );
    const isOut = problems[members.findIndex((member) => member.hostname === hostname)] !== undefined;
    return isOut ? [] : problems.filter((problem) => problem !== undefined);
  } catch (error) {
    return [(error as Error).message];
  }
}

/** Whether a member serves in a quorum. @throws Error when the cluster cannot be reached */
export function isInQuorum(container: string, member: Member, ways: readonly SshTarget[]): Promise<boolean> {
  return withLink(ways, async (dial) => (await problemOf(container)(dial, member)) === undefined);
}

/**
 * Whether the service accepts connections on all of the other machines, with or without a leader.
 * @throws Error when the cluster cannot be reached within the limit
 */
export async function peersAreListening(
  container: string,
  others: readonly Member[],
  ways: readonly SshTarget[],
  limitMs: number,
): Promise<boolean> {
  const port = container === "zookeeper" ? zooKeeperPort : mesosMasterPort;
  const probe = async (dial: Dial) => {
    const results = await Promise.allSettled(others.map(async ({ address }) => (await dial(address, port)).destroy()));
    return results.every(({ status }) => status === "fulfilled");
  };
  for (const deadline = Date.now() + limitMs; ; await delay(pollMs)) {
    try {
      return await withLink(ways, probe);
    } catch (error) {
      if (Date.now() >= deadline) throw error;
    }
  }
}
