import { changeApp } from "@drover/lib/marathon/change-app";
import { removeService, restartService, scaleService } from "@drover/lib/marathon/change-service";
import { type MarathonAccess, resourcePath } from "@drover/lib/marathon/client";
import { isTransient } from "@drover/lib/marathon/error";
import { findService } from "@drover/lib/marathon/read-services";
import { isOutdated, type Service } from "@drover/lib/marathon/services";
import type { Deployment, DeploymentResult } from "@drover/lib/marathon/types";
import { poll, retry } from "@drover/lib/poll";
import { responseFrom } from "@drover/lib/waits";
import { awaitServices, type Outcome, type WaitOptions } from "./await-app";

/** A definition as it is sent to Marathon. A group's lists replace its members, and an absent list keeps them. */
export interface Submission {
  kind: "group" | "pod" | "app";
  /** Absolute. */
  id: string;
  value: object;
}

export interface DeployerOptions extends WaitOptions {
  /** Cancels every deployment that is in the way. Otherwise, only those that are waiting for the changed apps. */
  force?: boolean;
  /** How long a request is repeated while Marathon is unavailable. Default: the timeout, and at most 30 s. */
  retrySeconds?: number;
}

/** Turns an error into the one to throw. */
export type Explain<T> = (error: Error, rejected: T[], accepted: T[]) => Error;

type Change = (options: { force: boolean }) => Promise<unknown>;

/** The time that tasks get to stop, in addition to their kill grace period. */
const stopSeconds = 60;

/** Changes apps, pods and groups, and waits for the result. It serves the commands, declared apps and restores. */
export class Deployer {
  constructor(
    readonly cluster: MarathonAccess,
    readonly options: DeployerOptions,
  ) {}

  /**
   * Sends groups, then pods, then apps. All apps go in one request, so Marathon takes all or none and starts them in the
   * order of their dependencies.
   * @returns the ids of the deployments of apps and groups
   */
  async send<T extends Submission>(
    submissions: readonly T[],
    explain: Explain<T> = (error) => error,
  ): Promise<string[]> {
    const ofKind = (kind: Submission["kind"]): T[] => submissions.filter((each) => each.kind === kind);
    const accepted: T[] = [];
    const deployments: string[] = [];
    for (const batch of [...[...ofKind("group"), ...ofKind("pod")].map((each) => [each]), ofKind("app")]) {
      const [first] = batch;
      if (!first) continue;
      const [path, body] =
        batch.length > 1
          ? ["/v2/apps", batch.map(({ value }) => value)]
          : [resourcePath(`${first.kind}s`, first.id), first.value];
      const put: Change = async ({ force }) => {
        const options = { query: { partialUpdate: "false", force: String(force) }, body };
        const { deploymentId } = await this.request(() =>
          this.cluster.marathon.call<Partial<DeploymentResult>>("PUT", path, options),
        );
        if (deploymentId) deployments.push(deploymentId);
      };
      const ids = batch.map(({ id }) => id);
      await this.reconfigure(ids, put).catch((error: Error) => {
        throw explain(error, batch, accepted);
      });
      accepted.push(...batch);
    }
    return deployments;
  }

  /**
   * Replaces the configuration of apps or pods. Cancels a deployment that is waiting for one of them even if it includes
   * others, because one broken app would block it forever. The rollouts that this interrupts are resumed or reported.
   */
  async reconfigure(ids: readonly string[], change: Change): Promise<void> {
    let cancelled: Deployment[] = [];
    await changeApp(this.cluster.marathon, ids, change, (deployments) => {
      cancelled = deployments;
      return this.options.force || deployments.every((each) => unfinished(each).some((id) => ids.includes(id)));
    });
    for (const deployment of cancelled) {
      for (const id of new Set(unfinished(deployment))) await this.resume(deployment, id, ids.includes(id));
    }
  }

  async scale(service: Pick<Service, "id" | "pod">, instances: number): Promise<void> {
    const { marathon } = this.cluster;
    await this.request(() =>
      changeApp(marathon, service.id, (force) => scaleService(marathon, service, instances, force)),
    );
  }

  /** Removes those of the apps and pods that exist, with their persistent volumes. Their tasks stop afterwards. */
  async remove(ids: readonly string[]): Promise<Service[]> {
    const removed: Service[] = [];
    for (const id of ids) {
      const service = await this.find(id);
      if (!service) continue;
      await this.request(() => removeService(this.cluster.marathon, service));
      removed.push(service);
    }
    return removed;
  }

  /** Waits until the deployments that stop or remove apps and pods have finished. @throws Error on timeout */
  async awaitStop(services: readonly Pick<Service, "id" | "taskKillGracePeriodSeconds">[]): Promise<void> {
    const graceSeconds = Math.max(0, ...services.map((each) => each.taskKillGracePeriodSeconds ?? 0));
    const seconds = Math.max(this.options.timeoutSeconds, stopSeconds + graceSeconds);
    let running = services.map(({ id }) => id);
    const haveStopped = async (): Promise<boolean> => {
      const stopping = (await this.request(() => this.cluster.marathon.deployments())).flatMap(unfinished);
      running = running.filter((id) => stopping.includes(id));
      return running.length === 0;
    };
    if (running.length === 0 || (await poll(haveStopped, this.timing(seconds)))) return;
    const names = running.map((id) => id.slice(1)).join(", ");
    throw new Error(`the tasks of ${names} have not stopped after ${seconds} s. Marathon keeps stopping them`);
  }

  /** Waits until apps and pods work, or the time is up. @returns an outcome for each id */
  awaitUp(ids: readonly string[]): Promise<Outcome[]> {
    return awaitServices(this.cluster, ids, this.options);
  }

  find(id: string): Promise<Service | undefined> {
    return this.request(() => findService(this.cluster.marathon, id));
  }

  /** Sends a request that can be repeated, also across a leader election. */
  request<T>(send: () => Promise<T>): Promise<T> {
    const { timeoutSeconds, retrySeconds = Math.min(timeoutSeconds, 30) } = this.options;
    // Marathon responds with 403 while it runs its maximum number of deployments.
    const retryIf = (error: Error): boolean =>
      /Max number .* of running deployments/.test(error.message) || isTransient(error);
    return responseFrom("Marathon", retry(send, { ...this.timing(retrySeconds), retryIf }));
  }

  private timing(seconds: number): { timeoutMs: number; intervalMs: number } {
    return { timeoutMs: seconds * 1000, intervalMs: this.options.intervalMs ?? 300 };
  }

  /** Marathon starts missing instances by itself, but only a deployment replaces outdated ones. */
  private async resume(cancelled: Deployment, id: string, isRequested: boolean): Promise<void> {
    const { progress } = this.options;
    const name = id.slice(1);
    const service = await this.find(id);
    if (!service || service.deployments.length > 0 || !service.tasks?.some((task) => isOutdated(service, task))) return;
    if (isRequested || cancelled.currentActions.some(({ app, pod }) => (app ?? pod) === id)) {
      await this.awaitTurn(cancelled, id);
      progress(`${name}: continuing its rollout in a separate deployment`);
      await restartService(this.cluster.marathon, service, { force: false });
    } else {
      progress(
        `warning: ${name} was waiting for its turn, and still runs its previous version. To update it, run: drover restart ${name}`,
      );
    }
  }

  /** Waits for the apps that a deployment put before an app, so that replicas still restart one at a time. */
  private async awaitTurn({ steps }: Deployment, id: string): Promise<void> {
    const idsByStep = steps.map(({ actions }) => actions.flatMap(({ app, pod }) => app ?? pod ?? []));
    const turn = idsByStep.findLastIndex((step) => step.includes(id));
    // The step that creates new apps lists them all.
    const earlier = idsByStep
      .slice(0, turn)
      .filter((_, index) => !steps[index]?.actions[0]?.action.startsWith("Start"));
    const failed = (await this.awaitUp([...new Set(earlier.flat())])).find(({ problem }) => problem);
    if (!failed) return;
    throw new Error(
      `${failed.problem}\n${id.slice(1)} and the apps after it still run their previous version. Once ${failed.id.slice(1)} is up, update each with: drover restart`,
    );
  }
}

/** The apps and pods in a deployment's current and later steps. */
function unfinished({ steps, currentStep }: Deployment): string[] {
  return steps
    .slice(Math.max(0, currentStep - 1))
    .flatMap(({ actions }) => actions.flatMap(({ app, pod }) => app ?? pod ?? []));
}

/** Removes an app or a pod, if it exists, and waits until its tasks have stopped. */
export async function removeAndWait(cluster: MarathonAccess, id: string): Promise<void> {
  const deployer = new Deployer(cluster, { timeoutSeconds: stopSeconds, progress() {} });
  await deployer.awaitStop(await deployer.remove([id]));
}
