import type { Logger } from "@drover/lib/log";
import { MarathonClient } from "@drover/lib/marathon/client";
import { EventStream } from "@drover/lib/marathon/event-stream";
import type { Haproxy } from "./haproxy/haproxy";
import type { OldWorkers } from "./haproxy/old-workers";
import type { RouteCache } from "./haproxy/route-cache";
import { appsOf, MarathonApps } from "./marathon-apps";
import { routeTable } from "./routes/route-table";
import type { Problem } from "./routes/types";
import type { Settings } from "./settings";
import type { Status } from "./status";

/** Events after which an app's routes may be different. */
const EVENT_TYPES = [
  ...["status_update_event", "health_status_changed_event", "api_post_event", "app_terminated_event"],
  ...["deployment_success", "deployment_failed", "group_change_success"],
];
/** Marathon sends a blank line every 10 s. */
const SILENCE_LIMIT_MS = 25_000;
const RETRY_MS = 1_000;

/** Keeps the proxy in line with Marathon: reads an app afresh after every event about it, and all of them at every poll. */
export class Edge {
  private readonly apps: MarathonApps;
  private stream: EventStream | undefined;
  private poll: NodeJS.Timeout | undefined;
  private retry: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  /** What is to be read next: apps by id, or all; undefined: nothing. */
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
    private readonly log: Logger,
    servedAtStart: ReadonlySet<string>,
  ) {
    const { domain, role } = settings;
    this.apps = new MarathonApps(
      new MarathonClient({ urls: settings.marathonUrls, credentials: settings.marathonCredentials }),
      {
        domain,
        serves: (groups) =>
          role === "slave" || groups.length === 0 || groups.includes("external") || groups.includes("*"),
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
        silenceLimitMs: SILENCE_LIMIT_MS,
      },
      {
        onConnected: (url) => {
          this.log.info({ url }, "follows Marathon's events");
          this.status.stream(true);
          this.ask();
        },
        onEvent: (event) => this.ask(appsOf(event)),
        onDisconnected: (error) => {
          this.log.warn({ reason: error.message }, "lost Marathon's events, tries the next instance");
          this.status.stream(false);
        },
      },
    );
    this.poll = setInterval(() => this.ask(), this.settings.pollSeconds * 1000);
    this.ask();
  }

  /** Ends after the change in hand. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.stream?.close();
    clearInterval(this.poll);
    await this.running;
    clearTimeout(this.retry);
  }

  /** Has apps read, all of them where none are named. What comes while others are read is read together after them. */
  private ask(ids?: readonly string[]): void {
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
        this.log.error({ reason: (error as Error).message }, "could not bring the proxy in line, tries again");
        clearTimeout(this.retry);
        this.retry = setTimeout(() => this.ask(), RETRY_MS);
        break;
      }
    }
    // At once with the last look at what is due, so that nothing is asked for in between and forgotten.
    this.running = undefined;
  }

  private async synchronise(changed?: ReadonlySet<string>): Promise<void> {
    const read = async () => routeTable(await this.apps.read(changed), this.settings.servicePorts);
    await this.cache.requireRunningProxy(() => this.proxy.saveForStart(async () => (await read()).apps));
    const table = await read();
    this.hosts = table.apps.flatMap((app) => app.hosts.map(({ host }) => host));
    const { by, problems } = await this.proxy.apply(table.apps);
    // Only a reload adds an old worker. Full reads keep the metrics and the workers' activity current.
    if (by === "reload" || changed === undefined) await this.oldWorkers.check();
    const all = [...table.problems, ...problems];
    this.report(all);
    const backends = table.apps.flatMap((app) => app.backends);
    const servers = backends.reduce((sum, backend) => sum + backend.servers.length, 0);
    this.status.synced(by, table.apps.length, servers, all);
    if (by !== "nothing") this.log.info({ by, apps: table.apps.length, servers }, "proxy in line");
  }

  /** Every problem once, until it is gone. */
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
