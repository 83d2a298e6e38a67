import type { MarathonClient } from "@drover/lib/marathon/client";
import { EventStream } from "@drover/lib/marathon/event-stream";
import { findService, healthEmbeds, listServices } from "@drover/lib/marathon/read-services";
import { isUp, type Service } from "@drover/lib/marathon/services";
import type { Deployment, MarathonEvent } from "@drover/lib/marathon/types";
import { type ContextSources, readContext } from "@drover/lib/verdict/context";
import type { LiveTables } from "./live-tables";
import { Poller } from "./poller";
import type { AppRow } from "./rows";
import { appRow, deploymentRow } from "./workload-rows";

/** The launch queue changes without events, so everything is also polled. */
const fullReadEveryMs = 3_000;

/** When more apps than this have changed, one request reads all apps. */
const maxSingleReads = 10;

/** Keeps apps, pods and deployments up to date. After an event, only the affected apps are read again. */
export class MarathonWatch {
  private readonly touched = new Map<string, string>();
  private readonly lastEventAt = new Map<string, string>();
  private fullReadAt = 0;
  private readonly poller: Poller;
  private readonly events: EventStream;

  constructor(
    private readonly marathon: MarathonClient,
    private readonly sources: ContextSources,
    private readonly machineName: (address: string) => string,
    private readonly tables: LiveTables,
  ) {
    this.poller = new Poller(() => this.read(), fullReadEveryMs);
    this.events = new EventStream(
      { ...marathon.options, isLight: true },
      {
        onConnected: () => this.readAll(),
        onEvent: (event) => this.onEvent(event),
        // The services table reports the outage.
        onDisconnected: () => {},
      },
    );
  }

  end(): void {
    this.events.close();
    this.poller.end();
  }

  private readAll(): void {
    this.fullReadAt = 0;
    this.poller.wake();
  }

  private onEvent(event: MarathonEvent): void {
    const apps = appsOf(event);
    for (const id of apps) this.touched.set(id, event.timestamp);
    if (apps.length > 0) this.poller.wake();
  }

  private async read(): Promise<void> {
    const touched = [...this.touched];
    this.touched.clear();
    for (const [id, time] of touched) this.lastEventAt.set(id, time);
    const isWhole = touched.length > maxSingleReads || Date.now() - this.fullReadAt >= fullReadEveryMs;
    const [shared, services] = await Promise.all([
      readContext(this.marathon, this.sources),
      isWhole ? listServices(this.marathon) : this.readServices(touched.map(([id]) => id)),
    ]);
    const context = { ...shared, machineName: this.machineName };
    const rowOf = (service: Service): AppRow => ({
      ...appRow(service, context),
      lastEventAt: this.lastEventAt.get(service.id),
    });
    const rows = new Map(services.map((service) => [service.id, rowOf(service)]));
    if (isWhole) {
      this.fullReadAt = Date.now();
      for (const id of this.lastEventAt.keys()) if (!rows.has(id)) this.lastEventAt.delete(id);
      this.tables.replace("apps", rows);
    } else {
      this.tables.update("apps", new Map(touched.map(([id]) => [id, rows.get(id)])));
    }
    this.tables.replace("deployments", new Map(shared.deployments.map((each) => [each.id, deploymentRow(each)])));
  }

  private async readServices(ids: readonly string[]): Promise<Service[]> {
    const read = async (id: string) => {
      const app = await this.marathon.tryFindApp(id, healthEmbeds);
      // The verdict needs the tasks only of an app that is not settled.
      return app && isUp(app) && app.deployments.length === 0 ? app : findService(this.marathon, id);
    };
    return (await Promise.all(ids.map(read))).filter((service) => service !== undefined);
  }
}

/** The ids of the apps and pods that an event affects. Each event type has them in a different field. */
export function appsOf(event: MarathonEvent): string[] {
  const { appId, appDefinition, plan } = event as {
    appId?: string;
    appDefinition?: { id: string };
    plan?: Pick<Deployment, "steps">;
  };
  const changed = (plan?.steps ?? []).flatMap(({ actions }) => actions.flatMap(({ app, pod }) => app ?? pod ?? []));
  return [...new Set([...(appId ? [appId] : []), ...(appDefinition ? [appDefinition.id] : []), ...changed])];
}
