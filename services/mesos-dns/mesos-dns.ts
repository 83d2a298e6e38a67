import { networkInterfaces } from "node:os";
import { sendRequest } from "@drover/lib/http/client";
import { metricsHandler } from "@drover/lib/http/metrics";
import { type HttpServer, listen } from "@drover/lib/http/server";
import type { Logger } from "@drover/lib/log";
import { ChangeStream } from "./change-stream";
import type { Config } from "./config";
import { DnsServer } from "./dns-server";
import { generate } from "./generate";
import { httpApi, type Served } from "./http-api";
import { Masters } from "./masters";
import { dnsMetrics } from "./metrics";
import type { Framework, State } from "./state";

const MAX_REDIRECTS = 3;

const FIRST_RETRY_MS = 1_000;
/** Changes trigger an immediate read, but reading may take at most this fraction of the time. */
const READING_SHARE = 0.2;
/** How long to wait at startup for agents to reregister with a new leader. They normally do within seconds. */
const RECOVERY_TIMEOUT_MS = 60_000;

/** Keeps the records in sync with the leading master's state, and serves the last good ones if it cannot be read. */
export class MesosDns {
  private served: Served | undefined;
  /** The state that the current records were generated from. */
  private state: State | undefined;
  private recoveryEndsMs: number | undefined;
  private masters: string[];
  private detector: Masters | undefined;
  private readonly dns: DnsServer;
  private http: HttpServer | undefined;
  private isStopped = false;
  private refreshTimer: NodeJS.Timeout | undefined;
  private detectionTimer: NodeJS.Timeout | undefined;
  private refreshing: Promise<void> | undefined;
  private changes: ChangeStream | undefined;
  /** When the state may be read again after a change. */
  private cooldownEndsMs = 0;
  private reading = new AbortController();

  /** @param onFatal called when no master is found within zkDetectionTimeout; upstream exits then */
  constructor(
    private readonly config: Config,
    private readonly log: Logger,
    private readonly onFatal: (error: Error) => void,
  ) {
    this.masters = config.masters;
    this.dns = new DnsServer(config, () => this.served, log);
  }

  /** @throws the system's error when a port cannot be bound */
  async start(): Promise<void> {
    const { dns, http, zk } = this.config;
    if (dns) await this.dns.listen(dns.host, dns.port);
    const metrics = metricsHandler(() => dnsMetrics(this.served, this.dns.responses));
    const api = httpApi(this.config, () => this.served).on("GET", "/metrics", metrics);
    if (http) this.http = await listen(api.handle, http.port, http.host);
    if (zk) {
      this.expectMaster();
      this.detector = new Masters(zk, (masters) => this.onMasters(masters), this.log);
    }
    this.changes = new ChangeStream(
      () => this.masters,
      this.config,
      () => this.onChange(),
      this.log,
    );
    void this.refreshLoop();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    clearTimeout(this.refreshTimer);
    clearTimeout(this.detectionTimer);
    this.changes?.close();
    this.dns.close();
    this.reading.abort();
    await Promise.all([this.detector?.close(), this.http?.close()]);
  }

  /** Keeps the previous or configured masters if ZooKeeper lists none. */
  private onMasters(found: string[]): void {
    this.log.info({ masters: found }, "masters found in ZooKeeper");
    if (found.length === 0) {
      this.expectMaster();
      return;
    }
    clearTimeout(this.detectionTimer);
    this.detectionTimer = undefined;
    this.masters = found;
    // A read that hangs on the former leader must not delay reading from the new one.
    this.reading.abort();
    void Promise.resolve(this.refreshing).then(() => this.refresh());
  }

  private expectMaster(): void {
    const timeoutSeconds = this.config.zkDetectionTimeoutSeconds;
    if (timeoutSeconds === 0) return;
    this.detectionTimer ??= setTimeout(
      () => this.onFatal(new Error(`no master found in ZooKeeper within zkDetectionTimeout (${timeoutSeconds} s)`)),
      timeoutSeconds * 1000,
    );
  }

  /** The polling loop. Retries quickly until there are records to serve. */
  private async refreshLoop(): Promise<void> {
    await this.refresh();
    const delayMs = this.served === undefined ? FIRST_RETRY_MS : this.config.refreshSeconds * 1000;
    if (!this.isStopped) this.refreshTimer = setTimeout(() => void this.refreshLoop(), delayMs);
  }

  /** Schedules another read, because one in progress may predate the change. */
  private onChange(): void {
    void Promise.resolve(this.refreshing).then(() => {
      if (this.isStopped) return;
      clearTimeout(this.refreshTimer);
      this.refreshTimer = setTimeout(() => void this.refreshLoop(), Math.max(0, this.cooldownEndsMs - Date.now()));
    });
  }

  /** Concurrent callers share one read. */
  private refresh(): Promise<void> {
    this.refreshing ??= this.reload().finally(() => {
      this.refreshing = undefined;
    });
    return this.refreshing;
  }

  private async reload(): Promise<void> {
    this.reading = new AbortController();
    const startMs = Date.now();
    try {
      const read = await readState(this.masters, this.config, this.reading.signal);
      if (this.state === undefined && this.isTooEarly(read)) return;
      const state = this.state ? withRecovered(read, this.state) : read;
      this.state = state;
      const generated = generate(state, this.masters, ownAddresses(this.config.dns?.host), this.config);
      const isFirst = this.served === undefined;
      this.served = { ...generated, serial: Math.floor(Date.now() / 1000) };
      if (isFirst)
        this.log.info({ leader: state.leader, names: generated.records.a.size }, "generated the first records");
    } catch (error) {
      this.log.warn({ reason: (error as Error).message }, "cannot read the Mesos state; keeping the old records");
    } finally {
      const cooldownMs = (Date.now() - startMs) * (1 / READING_SHARE - 1);
      this.cooldownEndsMs = Date.now() + Math.min(cooldownMs, this.config.refreshSeconds * 1000);
    }
  }

  /** Tasks of agents that have not reregistered yet would get NXDOMAIN, which clients cache. */
  private isTooEarly(state: State): boolean {
    this.recoveryEndsMs ??= Date.now() + RECOVERY_TIMEOUT_MS;
    return isRecovering(state) && Date.now() < this.recoveryEndsMs;
  }
}

function ownAddresses(host: string | undefined): string[] {
  if (host !== undefined && host !== "0.0.0.0") return [host];
  return Object.values(networkInterfaces()).flatMap((list) =>
    (list ?? []).filter((entry) => entry.family === "IPv4" && !entry.internal).map((entry) => entry.address),
  );
}

/** True while some agents have not reregistered with a new leader, which therefore does not know their tasks. */
function isRecovering({ recovered_slaves: recovered = [] }: State): boolean {
  return recovered.length > 0;
}

/**
 * Adds to a leader's state the previously known tasks of agents that have not reregistered; those tasks are still
 * running. The master stops listing such an agent as recovered after `agent_reregister_timeout`.
 */
export function withRecovered(state: State, former: State): State {
  const missing = new Set((state.recovered_slaves ?? []).map(({ id }) => id));
  if (missing.size === 0) return state;
  const kept = former.frameworks.map((framework) => ({
    ...framework,
    tasks: framework.tasks.filter((task) => missing.has(task.slave_id)),
  }));
  const tasksOf = (id: string) => kept.find((framework) => framework.id === id)?.tasks ?? [];
  const isListed = ({ id }: Framework) => state.frameworks.some((framework) => framework.id === id);
  return {
    ...state,
    slaves: [...state.slaves, ...former.slaves.filter(({ id }) => missing.has(id))],
    frameworks: [
      ...state.frameworks.map((framework) => ({ ...framework, tasks: [...framework.tasks, ...tasksOf(framework.id)] })),
      ...kept.filter((framework) => framework.tasks.length > 0 && !isListed(framework)),
    ],
  };
}

/**
 * Reads the leader's state. Tries each master in turn; standbys redirect to the leader.
 * @throws Error with each master's failure if none returns a state with a leader
 */
async function readState(masters: readonly string[], config: Config, signal: AbortSignal): Promise<State> {
  const reasons: string[] = [];
  for (const master of masters) {
    try {
      const url = `${config.tls ? "https" : "http"}://${master}/master/state`;
      const state = JSON.parse(await get(new URL(url), config, signal, MAX_REDIRECTS)) as State;
      if (!state.leader) throw new Error("its state has no leader");
      return state;
    } catch (error) {
      reasons.push(`${master}: ${(error as Error).message}`);
    }
  }
  throw new Error(masters.length === 0 ? "no master is known" : reasons.join("; "));
}

async function get(url: URL, config: Config, signal: AbortSignal, redirectsLeft: number): Promise<string> {
  const { credentials, tls, stateTimeoutSeconds } = config;
  const auth = credentials && `${credentials.principal}:${credentials.secret}`;
  const timeoutMs = stateTimeoutSeconds * 1000;
  const { status, headers, body } = await sendRequest(url, { auth, ...tls, agent: false, signal, timeoutMs });
  if (status === 200) return body;
  if (status !== 307 || !headers.location || redirectsLeft === 0) throw new Error(`returned ${status}`);
  return get(new URL(headers.location, url), config, signal, redirectsLeft - 1);
}
