import { appAddress, furtherAddresses, servicePorts } from "@drover/lib/marathon/app-address";
import { healthEmbeds, whyUnhealthy } from "@drover/lib/marathon/app-health";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { EventStream } from "@drover/lib/marathon/event-stream";
import type { App, Deployment, DeploymentAction, MarathonEvent, QueueEntry } from "@drover/lib/marathon/types";
import { upOf } from "@drover/lib/marathon/why-waiting";
import { appVolumes } from "./app-volumes";
import type { LiveTables } from "./live-tables";
import { Poller } from "./poller";
import type { AppRow, DeploymentRow } from "./rows";

/** The launch queue changes without events, so everything is also polled. */
const fullReadEveryMs = 3_000;

/** When more apps than this have changed, one request reads all apps. */
const maxSingleReads = 10;

/** Keeps apps and deployments up to date. After an event, only the affected apps are read again. */
export class MarathonWatch {
  private readonly touched = new Map<string, string>();
  private readonly lastEventAt = new Map<string, string>();
  private fullReadAt = 0;
  private readonly poller: Poller;
  private readonly events: EventStream;

  constructor(
    private readonly marathon: MarathonClient,
    private readonly publicUrl: URL,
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
    const [queue, deployments, apps] = await Promise.all([
      this.marathon.queue(),
      this.marathon.deployments(),
      isWhole ? this.marathon.apps(healthEmbeds) : this.readApps(touched.map(([id]) => id)),
    ]);
    const rows = new Map(apps.map((app) => [app.id, this.row(app, queue)]));
    if (isWhole) {
      this.fullReadAt = Date.now();
      for (const id of this.lastEventAt.keys()) if (!rows.has(id)) this.lastEventAt.delete(id);
      this.tables.replace("apps", rows);
    } else {
      this.tables.update("apps", new Map(touched.map(([id]) => [id, rows.get(id)])));
    }
    this.tables.replace("deployments", new Map(deployments.map((each) => [each.id, deploymentRow(each)])));
  }

  private async readApps(ids: readonly string[]): Promise<App[]> {
    const apps = await Promise.all(ids.map((id) => this.marathon.tryFindApp(id, healthEmbeds)));
    return apps.filter((app) => app !== undefined);
  }

  private row(app: App, queue: readonly QueueEntry[]): AppRow {
    const problem = whyUnhealthy(app, queue, this.machineName);
    const volumes = appVolumes(app);
    return {
      id: app.id,
      instances: app.instances,
      up: upOf(app),
      isChecked: app.healthChecks.length > 0,
      cpus: app.cpus,
      memMb: app.mem,
      image: app.container?.docker?.image,
      address: appAddress(app, this.publicUrl.href),
      furtherAddresses: furtherAddresses(app, this.publicUrl.href),
      ports: servicePorts(app).flatMap(({ servicePort, protocol }) => (protocol === "udp" ? [] : [servicePort])),
      ...(volumes.length > 0 && { volumes }),
      trouble: problem?.text,
      since: problem?.since,
      isDeploying: app.deployments.length > 0,
      lastEventAt: this.lastEventAt.get(app.id),
    };
  }
}

/** The ids of the apps that an event affects. Each event type has them in a different field. */
export function appsOf(event: MarathonEvent): string[] {
  const { appId, appDefinition, plan } = event as {
    appId?: string;
    appDefinition?: { id: string };
    plan?: Pick<Deployment, "steps">;
  };
  const changed = (plan?.steps ?? []).flatMap(({ actions }) => actions.flatMap(({ app }) => app ?? []));
  return [...new Set([...(appId ? [appId] : []), ...(appDefinition ? [appDefinition.id] : []), ...changed])];
}

const verbs: Record<string, string> = { Start: "Starting", Scale: "Scaling", Restart: "Restarting", Stop: "Stopping" };

function deploymentRow({
  id,
  version,
  affectedApps,
  currentActions,
  currentStep,
  totalSteps,
}: Deployment): DeploymentRow {
  const verbOf = ({ action }: DeploymentAction) => verbs[action.replace(/Application$|Pod$/, "")] ?? "Updating";
  return {
    id,
    startedAt: version,
    apps: affectedApps,
    actions: currentActions.map((action) => ({ verb: verbOf(action), app: action.app ?? action.pod ?? "" })),
    step: currentStep,
    steps: totalSteps,
  };
}
