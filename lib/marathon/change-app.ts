import type { MarathonClient } from "./client";
import { MarathonError } from "./error";
import type { Deployment } from "./types";

/** A running deployment also changes other apps, so it must not be cancelled. */
export class AppIsLocked extends Error {}

/**
 * Changes apps or pods. Cancels a running deployment that concerns only these, because it may never finish.
 * @param mayCancel receives the deployments in the way, and can permit cancelling ones that concern others too
 * @throws AppIsLocked if a running deployment concerns others too
 */
export async function changeApp<T>(
  marathon: MarathonClient,
  id: string | readonly string[],
  change: (options: { force: boolean }) => Promise<T>,
  mayCancel: (deployments: Deployment[]) => boolean = () => false,
): Promise<T> {
  try {
    return await change({ force: false });
  } catch (error) {
    const locking = error instanceof MarathonError ? error.lockingDeployments : [];
    if (locking.length === 0) throw error;
    const ids = [id].flat();
    const deployments = (await marathon.deployments()).filter((deployment) => locking.includes(deployment.id));
    const others = deployments
      .flatMap(({ affectedApps, affectedPods }) => [...affectedApps, ...affectedPods])
      .filter((affected) => !ids.includes(affected));
    if (mayCancel(deployments) || others.length === 0) return change({ force: true });
    const names = (all: readonly string[]): string => all.map((each) => each.slice(1)).join(", ");
    throw new AppIsLocked(
      `${names(ids)} is being changed together with ${names(others)}. Try again when that deployment has finished`,
    );
  }
}
