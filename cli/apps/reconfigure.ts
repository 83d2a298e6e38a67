import { healthEmbeds, isUp } from "@drover/lib/marathon/app-health";
import { changeApp } from "@drover/lib/marathon/change-app";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { App, Deployment } from "@drover/lib/marathon/types";
import { poll } from "@drover/lib/poll";
import { say } from "../terminal/progress";

/** The apps and pods in a deployment's current and later steps. */
function unfinished({ steps, currentStep }: Deployment): string[] {
  return steps
    .slice(Math.max(0, currentStep - 1))
    .flatMap(({ actions }) => actions.flatMap(({ app, pod }) => app ?? pod ?? []));
}

function hasOutdatedTasks({ tasks = [], versionInfo, version }: App): boolean {
  return tasks.some((task) => task.version < (versionInfo?.lastConfigChangeAt ?? version));
}

/**
 * Replaces the configuration of apps or pods. Cancels a deployment that is waiting for one of them even if it includes
 * others, because one broken app would block it forever. The rollouts that this interrupts are resumed or reported.
 */
export async function reconfigure(
  marathon: MarathonClient,
  ids: readonly string[],
  change: (options: { force: boolean }) => Promise<unknown>,
  timeoutSeconds = 900,
): Promise<void> {
  let cancelled: Deployment[] = [];
  await changeApp(marathon, ids, change, (deployments) => {
    cancelled = deployments;
    return deployments.every((each) => unfinished(each).some((id) => ids.includes(id)));
  });
  for (const deployment of cancelled) {
    for (const id of new Set(unfinished(deployment)))
      await resume(marathon, deployment, id, ids.includes(id), timeoutSeconds);
  }
}

/** Waits for the apps that a deployment put before an app, so that replicas still restart one at a time. */
async function awaitTurn(
  marathon: MarathonClient,
  { steps }: Deployment,
  id: string,
  timeoutSeconds: number,
): Promise<void> {
  const apps = steps.map(({ actions }) => actions.flatMap(({ app }) => app ?? []));
  const turn = apps.findIndex((step) => step.includes(id));
  for (const earlier of new Set(apps.slice(0, turn).flat())) {
    const isReady = async (): Promise<boolean> => {
      const app = await marathon.tryFindApp(earlier, ["apps.tasks", ...healthEmbeds]);
      return !app || (app.deployments.length === 0 && isUp(app));
    };
    if (await isReady()) continue;
    say(`${id.slice(1)}: waiting for ${earlier.slice(1)}`);
    if (await poll(isReady, { timeoutMs: timeoutSeconds * 1000, intervalMs: 500 })) continue;
    throw new Error(
      `${earlier.slice(1)} is not up after ${timeoutSeconds} s, so ${id.slice(1)} and the apps after it still run their previous version. Once it is up, update each with: drover restart`,
    );
  }
}

/** Marathon starts missing instances by itself, but only a deployment replaces outdated ones. */
async function resume(
  marathon: MarathonClient,
  cancelled: Deployment,
  id: string,
  isRequested: boolean,
  timeoutSeconds: number,
): Promise<void> {
  const name = id.slice(1);
  if (cancelled.affectedPods.includes(id)) {
    if (!isRequested)
      say(`warning: the deployment of the pod ${name} was cancelled. It may still run its previous version`);
    return;
  }
  const app = await marathon.tryFindApp(id, ["apps.tasks", "apps.deployments"]);
  if (!app || app.deployments.length > 0 || !hasOutdatedTasks(app)) return;
  if (isRequested || cancelled.currentActions.some((action) => action.app === id)) {
    await awaitTurn(marathon, cancelled, id, timeoutSeconds);
    say(`${name}: continuing its rollout in a separate deployment`);
    await marathon.restartApp(id, { force: false });
  } else {
    say(
      `warning: ${name} was waiting for its turn, and still runs its previous version. To update it, run: drover restart ${name}`,
    );
  }
}
