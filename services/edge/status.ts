import { counter, gauge, type Metric, metricsHandler, type Sample } from "@drover/lib/http/metrics";
import { json, type Reply, text } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { RouteReport } from "@drover/lib/marathon/routes";
import type { Certificates } from "./certificates/certificates";
import type { OldWorkers } from "./haproxy/old-workers";
import type { Problem } from "./routes/types";

/** The edge's state, for /health, /routes and /metrics. */
export class Status {
  private lastSyncMs: number | undefined;
  private lastError: string | undefined;
  private streamUp = false;
  private apps = 0;
  private servers = 0;
  private problems: Problem[] = [];
  private report: (() => RouteReport) | undefined;
  private readonly counts = { syncs: 0, failures: 0, reloads: 0, runtimeChanges: 0, streamLosses: 0 };

  constructor(
    private readonly staleAfterSeconds: number,
    private readonly certificates: Pick<Certificates, "state" | "expiries"> | undefined,
    private readonly oldWorkers: Pick<OldWorkers, "summary">,
  ) {}

  synced(by: "nothing" | "runtime" | "reload", apps: number, servers: number, problems: Problem[]): void {
    this.lastSyncMs = Date.now();
    this.lastError = undefined;
    this.apps = apps;
    this.servers = servers;
    this.problems = problems;
    this.counts.syncs++;
    if (by === "reload") this.counts.reloads++;
    if (by === "runtime") this.counts.runtimeChanges++;
  }

  /** @param report called on demand, because routes change more often than they are read */
  serves(report: () => RouteReport): void {
    this.report = report;
  }

  failed(error: Error): void {
    this.lastError = error.message;
    this.counts.failures++;
  }

  stream(isUp: boolean): void {
    if (this.streamUp && !isUp) this.counts.streamLosses++;
    this.streamUp = isUp;
  }

  /** /ping returns the status code of /health without its details. */
  router(): Router {
    return new Router()
      .on("GET", "/ping", () => text("", this.health().status))
      .on("GET", "/health", () => this.health())
      .on("GET", "/routes", () => this.routes())
      .on(
        "GET",
        "/metrics",
        metricsHandler(() => this.metrics()),
      );
  }

  /** Seconds since the last successful sync; undefined before the first. */
  private staleness(): number | undefined {
    return this.lastSyncMs === undefined ? undefined : (Date.now() - this.lastSyncMs) / 1000;
  }

  private health(): Reply {
    const staleness = this.staleness();
    const isHealthy = staleness !== undefined && staleness <= this.staleAfterSeconds;
    const problems = this.problems;
    const certificates = this.certificates?.state() ?? [];
    return json({ stalenessSeconds: staleness, error: this.lastError, problems, certificates }, isHealthy ? 200 : 503);
  }

  /** Fails while the proxy is out of sync, so that the caller asks another route controller. */
  private routes(): Reply {
    if (this.lastError !== undefined || this.lastSyncMs === undefined) {
      return json({ message: this.lastError ?? "the routes have not been read yet" }, 503);
    }
    if (!this.report) return json({ message: "only the route controllers on core machines report routes" }, 404);
    return json(this.report());
  }

  private metrics(): Metric[] {
    const { syncs, failures, reloads, runtimeChanges, streamLosses } = this.counts;
    const old = this.oldWorkers.summary();
    const expiries = [...(this.certificates?.expiries() ?? [])].map(([name, ms]): Sample => [{ name }, ms / 1000]);
    return [
      gauge("drover_edge_staleness_seconds", "Time since the proxy last matched Marathon.", this.staleness()),
      gauge("drover_edge_event_stream_up", "Whether Marathon's event stream is connected.", this.streamUp),
      gauge("drover_edge_apps", "Apps with routes.", this.apps),
      gauge("drover_edge_servers", "Servers in all backends.", this.servers),
      gauge("drover_edge_problems", "Apps, or parts of them, not served as configured.", this.problems.length),
      gauge("drover_edge_old_workers", "Replaced HAProxy workers that still serve connections.", old.count),
      gauge("drover_edge_old_workers_memory_bytes", "Memory of the old workers.", old.memoryBytes),
      gauge("drover_edge_certificate_expiry_timestamp_seconds", "When a served certificate expires.", expiries),
      counter("drover_edge_old_workers_stopped_total", "Old workers stopped to bound their memory.", old.stopped),
      counter("drover_edge_syncs_total", "Successful syncs with Marathon.", syncs),
      counter("drover_edge_sync_failures_total", "Failed syncs with Marathon.", failures),
      counter("drover_edge_reloads_total", "Reloads of HAProxy.", reloads),
      counter("drover_edge_runtime_changes_total", "Changes made without a reload.", runtimeChanges),
      counter("drover_edge_event_stream_losses_total", "Event stream disconnects.", streamLosses),
    ];
  }
}
