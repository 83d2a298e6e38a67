import type { Progress } from "../progress";
import { ClusterLink } from "../ready/link";
import type { SshTarget } from "../ssh/connection";
import { quorumProblems } from "./health";
import { waitUntilStable } from "./stability";
import { copy, type Store, start, stop, stores } from "./stores";

/** ZooKeeper and the masters of a cluster. */
export interface Ensemble {
  core: SshTarget[];
  /** Where each has its folder. */
  dataFolder: string;
  /** Docker's restart policy of their containers. */
  restart: string;
  /** How long they may take to be healthy. */
  timeoutSeconds: number;
}

/** Starts what a hand-over has stopped, and waits until all members are in step. */
export async function startEnsemble(ensemble: Ensemble, tell: Progress): Promise<void> {
  await start(ensemble.core, ensemble.restart);
  await waitUntilStable(() => quorumProblems(ensemble), ensemble.timeoutSeconds * 1000, tell);
}

/**
 * Stops all members, and gives one that has everything. First only a bare majority is left: whoever leads that has all
 * that was decided before, and nothing can be decided without it afterwards, whatever elections follow.
 */
async function freeze(store: Store, { core, timeoutSeconds }: Ensemble, tell: Progress): Promise<SshTarget> {
  const majority = core.slice(0, Math.floor(core.length / 2) + 1);
  await stop(core.slice(majority.length), store);
  const link = new ClusterLink(majority);
  let address: string | undefined;
  const look = async () => {
    try {
      ({ address } = await store.leader(link.dial, majority));
      return [];
    } catch (error) {
      return [(error as Error).message];
    }
  };
  await waitUntilStable(look, timeoutSeconds * 1000, tell).finally(() => link.close());
  await stop(majority, store);
  return majority.find((machine) => machine.address === address) as SshTarget;
}

/**
 * Leaves all former members stopped, and everything they knew on each of the next ones (docs/design/updates.md).
 * Until it has ended the former members may go on as if nothing had happened, and that is how it begins again.
 */
export async function handOver(former: Ensemble, next: readonly SshTarget[], tell: Progress): Promise<void> {
  const size = former.core.length;
  await startEnsemble(former, (wrong) => tell(`the core keeps its size until all of it is healthy: ${wrong}`)).catch(
    (error: Error) => {
      throw new Error(
        `the core changes its size only while all of it is healthy, since a member that is missed could come back with another majority: ${error.message}. Mend that, or put drover:core back to ${size}, and run the update again`,
      );
    },
  );
  try {
    for (const store of stores) {
      tell(`stopping ${store.name}`);
      const leader = await freeze(store, former, tell);
      for (const machine of next.filter(({ hostname }) => hostname !== leader.hostname)) {
        tell(`copying ${store.name}'s data from ${leader.hostname} to ${machine.hostname}`);
        await copy(`${former.dataFolder}/${store.name}`, leader, machine);
      }
    }
  } catch (error) {
    await start(former.core, former.restart).catch((other: Error) => tell(other.message, "warning"));
    throw new Error(`the core stays one of ${size}: ${(error as Error).message}. Run the update again`);
  }
}
