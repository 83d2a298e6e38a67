import type { MarathonClient } from "@drover/lib/marathon/client";
import type { App, MarathonEvent } from "@drover/lib/marathon/types";
import { HostAddresses } from "./host-addresses";
import type { AppRoutesOptions } from "./routes/app-routes";
import { type ReadApp, readApp } from "./routes/read-app";

/** Above this many changed apps, one request for all apps is cheaper. */
const maxSingleReads = 20;

/** Caches each app's routes, so that a change to one app recomputes only that app. */
export class MarathonApps {
  private readonly hosts = new HostAddresses();
  private apps = new Map<string, ReadApp>();

  /** @param servedAtStart task ids; during an upgrade, neither a new edge nor a new leader knows which are healthy */
  constructor(
    private readonly marathon: MarathonClient,
    private readonly options: Pick<AppRoutesOptions, "domain" | "serves">,
    private readonly servedAtStart: ReadonlySet<string>,
  ) {}

  /** Rereads apps. @param changed the ids that may have changed; undefined means all */
  async read(changed?: ReadonlySet<string>): Promise<Iterable<ReadApp>> {
    if (changed === undefined || changed.size > maxSingleReads) {
      const apps = await this.marathon.apps(["apps.tasks"]);
      await this.findHosts(apps);
      this.apps = new Map(apps.map((app) => [app.id, this.readOne(app)]));
      return this.apps.values();
    }
    for (const id of changed) {
      const app = await this.marathon.tryFindApp(id, ["apps.tasks"]);
      if (app === undefined) this.apps.delete(id);
      else {
        await this.findHosts([app]);
        this.apps.set(id, this.readOne(app));
      }
    }
    return this.apps.values();
  }

  private findHosts(apps: readonly App[]): Promise<void> {
    return this.hosts.refresh(apps.flatMap((app) => (app.tasks ?? []).map((task) => task.host)));
  }

  private readOne(app: App): ReadApp {
    const backends = this.apps.get(app.id)?.routes?.backends;
    const usable = backends
      ? new Set(backends.flatMap(({ servers }) => servers.map(({ name }) => name)))
      : this.servedAtStart;
    return readApp(app, {
      ...this.options,
      addressOf: (host) => this.hosts.addressOf(host),
      wasUsable: (taskId) => usable.has(taskId),
    });
  }
}

/** The ids of the apps that an event affects; undefined if it could affect any. */
export function appsOf(event: MarathonEvent): string[] | undefined {
  const { appId, appDefinition, plan } = event;
  if (typeof appId === "string") return [appId];
  const posted = (appDefinition as Partial<App> | undefined)?.id;
  if (posted !== undefined) return [posted];
  const steps = (plan as { steps?: { actions?: { app?: string }[] }[] } | undefined)?.steps;
  return steps?.flatMap(({ actions = [] }) => actions.flatMap(({ app }) => app ?? []));
}
