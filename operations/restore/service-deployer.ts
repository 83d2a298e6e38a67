import { stateOf, whyUnhealthy } from "@drover/lib/marathon/app-health";
import { changeApp } from "@drover/lib/marathon/change-app";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { isTransient } from "@drover/lib/marathon/error";
import { poll, retry } from "@drover/lib/poll";
import type { Plan } from "./plan";
import { isPodDefinition } from "./plan-services";

export interface DeployOptions {
  /** The timeout of each wait for Marathon. */
  timeoutMs: number;
  intervalMs?: number;
  progress(line: string): void;
}

const force = { force: "true" };

/** Marathon answers 403 while it runs its maximum number of deployments. */
const isTemporary = (error: Error): boolean =>
  /Max number .* of running deployments/.test(error.message) || isTransient(error);

/** The Marathon requests of a restore. All of them can be repeated. */
export class ServiceDeployer {
  private readonly timing: { timeoutMs: number; intervalMs: number };

  constructor(
    private readonly marathon: MarathonClient,
    private readonly options: DeployOptions,
  ) {
    this.timing = { timeoutMs: options.timeoutMs, intervalMs: options.intervalMs ?? 500 };
  }

  /** Scales apps to 0, and waits until their tasks have exited. */
  async stop(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      this.options.progress(`stopping ${id}`);
      await this.scale(id, 0);
    }
    await this.waitUntilGone(ids, "stop");
  }

  /** Scales stopped apps up again, unless someone has scaled or removed them meanwhile. */
  async start(apps: readonly (readonly [id: string, instances: number])[]): Promise<void> {
    for (const [id, instances] of apps) {
      if ((await this.send(() => this.marathon.tryFindApp(id)))?.instances !== 0) continue;
      this.options.progress(`starting ${id}`);
      await this.scale(id, instances);
    }
  }

  /** Submits the changes of groups, apps and pods. */
  async deploy({ groups, services, batches }: Plan): Promise<void> {
    const { marathon } = this;
    const removed = services.filter(({ action }) => action === "remove" || action === "replace");
    for (const { id, live } of removed) {
      this.options.progress(`removing ${id}`);
      if (live && isPodDefinition(live))
        await this.send(() => marathon.call("DELETE", `/v2/pods${id}`, { query: force }));
      else await this.send(() => marathon.deleteApp(id));
    }
    const replaced = removed.filter(({ action }) => action === "replace");
    await this.waitUntilGone(
      replaced.map(({ id }) => id),
      "be removed",
    );
    // An app that is deployed again would take back the volumes that Marathon has not destroyed yet.
    await this.waitUntilVolumesDestroyed(replaced.flatMap(({ id, loss }) => (loss ? id : [])));

    for (const { wanted } of groups) {
      await this.send(() => marathon.call("PUT", `/v2/groups${wanted.id === "/" ? "" : wanted.id}`, { body: wanted }));
    }
    for (const body of batches) {
      await this.send(() => marathon.call("PUT", "/v2/apps", { query: { ...force, partialUpdate: "false" }, body }));
    }
    for (const pod of services.flatMap(({ wanted }) => wanted ?? []).filter(isPodDefinition)) {
      await this.send(() => marathon.call("PUT", `/v2/pods${pod.id}`, { query: force, body: pod }));
    }
  }

  /** @returns the state of each app or pod that is still being deployed when the time is up */
  async waitUntilDeployed(ids: readonly string[]): Promise<string[]> {
    let waiting: string[] = [];
    let reported = "";
    await poll(async () => {
      waiting = await this.describe(await this.deploying(ids));
      const news = waiting.map((line) => line.replace(/\d+ s\b/g, "")).join();
      if (waiting.length > 0 && news !== reported) {
        const more = waiting.length > 3 ? `; and ${waiting.length - 3} more` : "";
        this.options.progress(`waiting for ${waiting.slice(0, 3).join("; ")}${more}`);
      }
      reported = news;
      return waiting.length === 0;
    }, this.timing);
    return waiting;
  }

  private async describe(ids: readonly string[]): Promise<string[]> {
    if (ids.length === 0) return [];
    const { marathon } = this;
    const [apps, queue] = await this.send(() =>
      Promise.all([marathon.apps(["apps.lastTaskFailure"]), marathon.queue()]),
    );
    return ids.map((id) => {
      const app = apps.find((each) => each.id === id);
      return `${id}: ${app ? (whyUnhealthy(app, queue)?.text ?? stateOf(app)) : "deploying"}`;
    });
  }

  private async deploying(ids: readonly string[]): Promise<string[]> {
    const deployments = await this.send(() => this.marathon.deployments());
    const affected = new Set(
      deployments.flatMap(({ affectedApps, affectedPods }) => [...affectedApps, ...affectedPods]),
    );
    return ids.filter((id) => affected.has(id));
  }

  private async waitUntilGone(ids: readonly string[], verb: string): Promise<void> {
    if (ids.length === 0) return;
    if (await poll(async () => (await this.deploying(ids)).length === 0, this.timing)) return;
    throw new Error(`${ids.join(", ")} did not ${verb} within ${this.timing.timeoutMs / 1000} s`);
  }

  private async waitUntilVolumesDestroyed(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    const areGone = async () => {
      const volumes = (await this.send(() => this.marathon.persistentVolumes())) ?? [];
      return !volumes.some(({ appId, status }) => ids.includes(appId) && status !== "unknown");
    };
    if (await poll(areGone, this.timing)) return;
    throw new Error(
      `the persistent volumes of ${ids.join(", ")} were not destroyed within ${this.timing.timeoutMs / 1000} s`,
    );
  }

  private async scale(id: string, instances: number): Promise<void> {
    const { marathon } = this;
    await this.send(() =>
      changeApp(marathon, id, ({ force }) => marathon.putApp(id, { instances }, { replace: false, force })),
    );
  }

  private send<T>(request: () => Promise<T>): Promise<T> {
    return retry(request, { ...this.timing, retryIf: isTemporary });
  }
}
