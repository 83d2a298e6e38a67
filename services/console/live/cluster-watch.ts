import type { MarathonClient } from "@drover/lib/marathon/client";
import type { ContextSources } from "@drover/lib/verdict/context";
import { version } from "../../../package.json";
import type { ServiceClient } from "../service-client";
import { watchBackups } from "./backups-watch";
import { JobsWatch } from "./jobs-watch";
import { type Listener, LiveTables } from "./live-tables";
import { MarathonWatch } from "./marathon-watch";
import { Poller } from "./poller";
import { ServicesWatch, type WatchedService } from "./services-watch";
import { SlavesWatch } from "./slaves-watch";

/** Watching continues this long after the last browser disconnects, in case it is only reloading. */
const lingerMs = 10_000;

/** Services and slaves emit no events, and a change should be on screen within a second. */
const everyMs = 500;

/** The interval without any browser. It records when a problem started. */
const idleEveryMs = 30_000;

export interface WatchedCluster {
  name: string;
  marathon: MarathonClient;
  services: readonly WatchedService[];
  mesos: ServiceClient;
  chronos?: ServiceClient;
  backupUrl?: URL;
  publicUrl: URL;
  drainTimeoutSeconds: number;
  coreMachineName: (address: string) => string;
}

/** Watches the cluster closely only while a browser is connected, so that an unused console causes almost no load. */
export class ClusterWatch {
  private readonly tables = new LiveTables();
  private watches: { end(): void }[] = [];
  private listeners = 0;
  private linger: NodeJS.Timeout | undefined;
  private readonly services: ServicesWatch;
  private readonly slaves: SlavesWatch;
  private readonly idleTimer = setInterval(() => void this.pollIfIdle(), idleEveryMs).unref();

  constructor(private readonly cluster: WatchedCluster) {
    this.services = new ServicesWatch(cluster.services, cluster.coreMachineName, this.tables);
    this.slaves = new SlavesWatch(cluster.mesos, this.tables);
  }

  /** @returns a function that unsubscribes */
  listen(listener: Listener): () => void {
    this.listeners++;
    clearTimeout(this.linger);
    if (this.watches.length === 0) this.watches = this.startWatches();
    const unsubscribe = this.tables.listen(listener);
    return () => {
      unsubscribe();
      this.listeners--;
      if (this.listeners === 0) this.linger = setTimeout(() => this.stopWatches(), lingerMs).unref();
    };
  }

  end(): void {
    clearInterval(this.idleTimer);
    this.stopWatches();
  }

  private async pollIfIdle(): Promise<void> {
    if (this.watches.length === 0) await Promise.allSettled([this.services.read(), this.slaves.read()]);
  }

  private stopWatches(): void {
    for (const watch of this.watches) watch.end();
    this.watches = [];
    this.tables.clear();
  }

  private startWatches(): { end(): void }[] {
    const { name, marathon, mesos, chronos, publicUrl, backupUrl, drainTimeoutSeconds } = this.cluster;
    const { tables, services, slaves } = this;
    const sources: ContextSources = { publicUrl: publicUrl.href, readRoles: () => mesos.json("/roles") };
    // Rows from idle polls are stale.
    tables.clear();
    tables.replace(
      "cluster",
      new Map([["", { name, version, hasBackups: backupUrl !== undefined, drainTimeoutSeconds }]]),
    );
    return [
      ...[services, slaves].map((watch) => new Poller(() => watch.read(), everyMs)),
      new MarathonWatch(marathon, sources, (host) => slaves.nameOf(host), tables),
      ...(chronos ? [new JobsWatch(chronos, tables)] : []),
      ...(backupUrl ? [watchBackups(backupUrl, tables)] : []),
    ];
  }
}
