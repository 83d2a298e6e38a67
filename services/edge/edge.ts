import { readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { VIP_LIST } from "@drover/lib/haproxy";
import type { Logger } from "@drover/lib/log";
import { MarathonClient } from "@drover/lib/marathon/client";
import { EventStream } from "@drover/lib/marathon/event-stream";
import { EventBatcher } from "./event-batcher";
import type { Haproxy } from "./haproxy/haproxy";
import type { OldWorkers } from "./haproxy/old-workers";
import type { RouteCache } from "./haproxy/route-cache";
import { ownAddresses } from "./host-addresses";
import { MarathonApps } from "./marathon-apps";
import type { Reporter } from "./reporter";
import { isPublic } from "./routes/app-routes";
import type { ReadApp } from "./routes/read-app";
import { insideTable, routeReport } from "./routes/report";
import { type RouteTable, routeTable } from "./routes/route-table";
import type { AppRoutes, Problem } from "./routes/types";
import type { Settings } from "./settings";
import type { Status } from "./status";

/** Events that can change an app's routes. */
const EVENT_TYPES = [
  ...["status_update_event", "health_status_changed_event", "api_post_event", "app_terminated_event"],
  ...["deployment_success", "deployment_failed", "group_change_success", "readiness_changed_event"],
  ...["pod_created_event", "pod_updated_event", "pod_deleted_event", "canary_changed_event"],
];
/** Marathon sends a blank line every 10 s. */
const IDLE_TIMEOUT_MS = 25_000;
const RETRY_MS = 1_000;
const REPLACEMENT_POLL_MS = 500;

/** Keeps the proxy in sync with Marathon. Rereads an app after each event about it, and all apps on every poll. */
export class Edge {
  private readonly apps: MarathonApps;
  private stream: EventStream | undefined;
  private poll: NodeJS.Timeout | undefined;
  private replacementPoll: NodeJS.Timeout | undefined;
  private retry: NodeJS.Timeout | undefined;
  private readonly events = new EventBatcher(
    (id) => this.apps.isScalingUp(id),
    (ids) => this.requestSync(ids),
  );
  private running: Promise<void> | undefined;
  /** The app ids to read next, "all", or undefined if no sync is pending. */
  private due: Set<string> | "all" | undefined;
  private isStopped = false;
  private reported = new Set<string>();
  /** Host names of all apps. */
  hosts: readonly string[] = [];

  constructor(
    private readonly settings: Settings,
    private readonly proxy: Haproxy,
    private readonly cache: RouteCache,
    private readonly oldWorkers: OldWorkers,
    private readonly status: Status,
    private readonly reporter: Reporter,
    private readonly log: Logger,
    servedAtStart: ReadonlySet<string>,
  ) {
    const { domain, role, network } = settings;
    this.apps = new MarathonApps(
      new MarathonClient({ urls: settings.marathonUrls, credentials: settings.marathonCredentials }),
      {
        domain,
        network,
        ownAddresses: role === "slave" ? ownAddresses() : undefined,
        serves: (groups) => role === "slave" || isPublic(groups),
      },
      servedAtStart,
    );
  }

  start(): void {
    this.stream = new EventStream(
      {
        urls: this.settings.marathonUrls,
        credentials: this.settings.marathonCredentials,
        types: EVENT_TYPES,
        isLight: true,
        silenceTimeoutMs: IDLE_TIMEOUT_MS,
      },
      {
        onConnected: (url) => {
          this.log.info({ url }, "subscribed to Marathon's events");
          this.status.stream(true);
          this.requestSync();
        },
        onEvent: (event) => this.events.handle(event),
        onDisconnected: (error) => {
          this.log.warn({ reason: error.message }, "Marathon's event stream closed; trying the next instance");
          this.status.stream(false);
        },
      },
    );
    this.poll = setInterval(() => this.requestSync(), this.settings.pollSeconds * 1000);
    this.replacementPoll = setInterval(async () => {
      if ((await this.proxy.isReplaced()) && this.running === undefined) this.requestSync();
    }, REPLACEMENT_POLL_MS);
    this.requestSync();
  }

  /** Waits for the sync in progress. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.stream?.close();
    this.reporter.stop();
    clearInterval(this.poll);
    clearInterval(this.replacementPoll);
    this.events.stop();
    await this.running;
    clearTimeout(this.retry);
  }

  /** Schedules a sync of these apps, or of all. Requests that arrive during a sync are batched into the next one. */
  private requestSync(ids?: readonly string[]): void {
    if (ids === undefined || this.due === "all") this.due = "all";
    else this.due = new Set([...(this.due ?? []), ...ids]);
    this.running ??= this.work();
  }

  private async work(): Promise<void> {
    while (this.due !== undefined && !this.isStopped) {
      const due = this.due;
      this.due = undefined;
      try {
        await this.synchronise(due === "all" ? undefined : due);
      } catch (error) {
        this.status.failed(error as Error);
        this.log.error({ reason: (error as Error).message }, "could not sync the proxy; retrying");
        clearTimeout(this.retry);
        this.retry = setTimeout(() => this.requestSync(), RETRY_MS);
        break;
      }
    }
    // Cleared in the same tick as the last check of `due`, so that no request is missed.
    this.running = undefined;
  }

  private async synchronise(changed?: ReadonlySet<string>): Promise<void> {
    const { role, servicePorts, clusterHosts } = this.settings;
    const tableOf = (read: readonly ReadApp[]) =>
      routeTable(read, servicePorts, role === "front" ? clusterHosts : undefined);
    await this.cache.requireRunningProxy(() =>
      this.proxy.saveForStart(async () => tableOf(await this.apps.read(changed)).apps),
    );
    const read = await this.apps.read(changed);
    const table = tableOf(read);
    this.hosts = table.apps.flatMap((app) => app.hosts.map(({ host }) => host));
    await this.reporter.count();
    const { by, apps, problems } = await this.proxy.apply(table.apps);
    if (role === "slave") await writeVipList(dirname(this.settings.masterSocket), apps);
    await this.reporter.synced(read, apps, changed === undefined);
    // Only a reload adds an old worker. Full reads keep the metrics and the workers' activity current.
    if (by === "reload" || changed === undefined) await this.oldWorkers.check();
    const all = [...table.problems, ...problems];
    this.report(all);
    if (role === "front") await this.publishRoutes(read, { apps, problems: all });
    const backends = table.apps.flatMap((app) => app.backends);
    const servers = backends.reduce((sum, backend) => sum + backend.servers.length, 0);
    this.status.synced(by, table.apps.length, servers, all);
    if (by !== "nothing") this.log.info({ by, apps: table.apps.length, servers }, "proxy synced");
  }

  private async publishRoutes(read: readonly ReadApp[], applied: RouteTable): Promise<void> {
    const inside = await insideTable(read, this.settings.servicePorts, (apps) => this.proxy.screen(apps));
    this.status.serves(() => routeReport(read, applied, inside));
  }

  /** Logs each problem once, until it is resolved. */
  private report(problems: readonly Problem[]): void {
    const texts = new Set<string>();
    for (const { appId, message } of problems) {
      const text = `${appId}: ${message}`;
      texts.add(text);
      if (!this.reported.has(text)) this.log.warn({ app: appId }, message);
    }
    this.reported = texts;
  }
}

/**
 * Lists the VIPs that are IP addresses for the slave, which redirects each to HAProxy. The edge itself may not change
 * the firewall. Every write reloads the slave's rules, so an unchanged list is not written.
 */
async function writeVipList(folder: string, apps: readonly AppRoutes[]): Promise<void> {
  const lines = apps
    .flatMap(({ virtual = [] }) => virtual)
    .flatMap(({ claim, port }) => (claim.name === undefined ? [`${claim.address} ${port}\n`] : []));
  const list = [...new Set(lines)].sort().join("");
  const path = join(folder, VIP_LIST);
  if (list === (await readFile(path, "utf8").catch(() => ""))) return;
  await writeFile(`${path}.new`, list);
  await rename(`${path}.new`, path);
}
