import { ClusterLink } from "@drover/lib/remote/link";
import type { SshTarget } from "@drover/lib/ssh/connection";
import type { Progress } from "../../../operations/progress";
import { quorumProblems } from "../../../operations/quorum/health";
import { waitUntilStable } from "../../../operations/quorum/stability";
import { copy, type Store, start, stop, stores } from "../../../operations/quorum/stores";

/** A cluster's ZooKeeper servers and Mesos masters. */
export interface Ensemble {
  core: SshTarget[];
  /** The parent of each service's data folder. */
  dataFolder: string;
  /** Docker's restart policy of their containers. */
  restart: string;
  /** How long they may take to become healthy. */
  timeoutSeconds: number;
}

/** Starts the members that a hand-over stopped, and waits until all are in sync. */
export async function startEnsemble(ensemble: Ensemble, progress: Progress): Promise<void> {
  await start(ensemble.core, ensemble.restart);
  await waitUntilStable(() => quorumProblems(ensemble), ensemble.timeoutSeconds * 1000, progress);
}

/**
 * Stops all members, and returns one that has all committed data. It first shrinks the service to a bare majority. The
 * leader of that majority has every earlier commit, and no later commit can succeed without it, even after an election.
 */
async function freeze(store: Store, { core, timeoutSeconds }: Ensemble, progress: Progress): Promise<SshTarget> {
  const majority = core.slice(0, Math.floor(core.length / 2) + 1);
  await stop(core.slice(majority.length), store);
  const link = new ClusterLink(majority);
  let address: string | undefined;
  const findLeader = async () => {
    try {
      ({ address } = await store.leader(link.dial, majority));
      return [];
    } catch (error) {
      return [(error as Error).message];
    }
  };
  await waitUntilStable(findLeader, timeoutSeconds * 1000, progress).finally(() => link.close());
  await stop(majority, store);
  return majority.find((machine) => machine.address === address) as SshTarget;
}

/**
 * Stops all current members, and copies their data to each member of the next ensemble (docs/design/updates.md).
 * Until it finishes, the current members can simply be restarted, which is how an interrupted hand-over resumes.
 */
export async function handOver(current: Ensemble, next: readonly SshTarget[], progress: Progress): Promise<void> {
  const size = current.core.length;
  await startEnsemble(current, (problems) =>
    progress(`waiting for a healthy core before resizing it: ${problems}`),
  ).catch((error: Error) => {
    throw new Error(
      `cannot resize an unhealthy core, because a missing member could return and form a second majority: ${error.message}. Fix that, or revert drover:core to ${size} machines, then run the update again`,
    );
  });
  try {
    for (const store of stores) {
      progress(`stopping ${store.name}`);
      const leader = await freeze(store, current, progress);
      for (const machine of next.filter(({ hostname }) => hostname !== leader.hostname)) {
        progress(`copying ${store.name}'s data from ${leader.hostname} to ${machine.hostname}`);
        await copy(`${current.dataFolder}/${store.name}`, leader, machine);
      }
    }
  } catch (error) {
    await start(current.core, current.restart).catch((other: Error) => progress(other.message, "warning"));
    throw new Error(
      `cannot resize the core: ${(error as Error).message}. Its size is still ${size}. Run the update again`,
    );
  }
}
