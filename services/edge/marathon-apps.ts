import { type MarathonClient, resourcePath } from "@drover/lib/marathon/client";
import type { PodStatus } from "@drover/lib/marathon/pod-types";
import { HostAddresses } from "./host-addresses";
import type { AppRoutesOptions } from "./routes/app-routes";
import { podWorkload } from "./routes/pod-workload";
import { type ReadApp, readApp } from "./routes/read-app";
import type { Workload } from "./routes/types";

/** Above this many changed apps, one request for all apps is cheaper. */
const maxSingleReads = 20;

const embeds = ["apps.tasks", "apps.canary"] as const;

/** Caches each app's routes, so that a change to one app recomputes only that app. */
export class MarathonApps {
  private readonly hosts = new HostAddresses();
  private apps = new Map<string, ReadApp>();

  /** @param servedAtStart task ids; during an upgrade, neither a new edge nor a new leader knows which are healthy */
  constructor(
    private readonly marathon: MarathonClient,
    private readonly options: Omit<AppRoutesOptions, "addressOf" | "wasUsable">,
    private readonly servedAtStart: ReadonlySet<string>,
  ) {}

  /** Rereads apps and pods. @param changed the ids that may have changed; undefined means all */
  async read(changed?: ReadonlySet<string>): Promise<ReadApp[]> {
    if (changed === undefined || changed.size > maxSingleReads) {
      const [apps, pods = []] = await Promise.all([
        this.marathon.apps(embeds),
        this.marathon.tryGet<PodStatus[]>("/v2/pods/::status"),
      ]);
      const all = [...apps, ...pods.map(podWorkload)];
      await this.findHosts(all);
      this.apps = new Map(all.map((app) => [app.id, this.readOne(app)]));
      return [...this.apps.values()];
    }
    for (const id of changed) {
      const app = (await this.marathon.tryFindApp(id, embeds)) ?? (await this.findPod(id));
      if (app === undefined) this.apps.delete(id);
      else {
        await this.findHosts([app]);
        this.apps.set(id, this.readOne(app));
      }
    }
    return [...this.apps.values()];
  }

  /** Whether an app was already served at its last read, and had several more tasks starting. */
  isScalingUp(id: string): boolean {
    const app = this.apps.get(id);
    return app !== undefined && app.tasks.length > 0 && app.starting > 1;
  }

  private async findPod(id: string): Promise<Workload | undefined> {
    const status = await this.marathon.tryGet<PodStatus>(`${resourcePath("pods", id)}::status`);
    return status && podWorkload(status);
  }

  private findHosts(apps: readonly Workload[]): Promise<void> {
    return this.hosts.refresh(apps.flatMap((app) => (app.tasks ?? []).map((task) => task.host)));
  }

  private readOne(app: Workload): ReadApp {
    const known = this.apps.get(app.id);
    const usable = known ? new Set(known.tasks) : this.servedAtStart;
    return readApp(app, {
      ...this.options,
      addressOf: (host) => this.hosts.addressOf(host),
      wasUsable: (taskId) => usable.has(taskId),
    });
  }
}
