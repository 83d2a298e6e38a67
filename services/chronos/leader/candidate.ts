import type { Leadership } from "@drover/lib/framework/leadership";
import type { Logger } from "@drover/lib/log";
import { createMasterDetector, type MasterDetector } from "@drover/lib/mesos/master-detector";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { UnsupportedFormatError } from "@drover/lib/zookeeper/format-version";
import { LeaderLatch } from "@drover/lib/zookeeper/leader-latch";
import type { Settings } from "../settings";
import { Store } from "../state/store";
import { Leader } from "./leader";

export interface CandidateOptions {
  settings: Settings;
  /** `host:port` of this instance. */
  address: string;
  /** Updated for the HTTP API. */
  leadership: Leadership<Leader>;
  log: Logger;
}

/** One ZooKeeper session in the election. */
interface Term {
  zookeeper: ZookeeperClient;
  store: Store;
  latch: LeaderLatch;
  detector: MasterDetector;
  isOver: boolean;
}

const retryMs = 1_000;

/**
 * Takes part in the leader election for the life of the process. It rejoins whenever a term ends: after session loss, a
 * failed write, or rejection by the Mesos master.
 */
export class Candidate {
  private term: Term | undefined;
  private retry: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(private readonly options: CandidateOptions) {}

  start(): void {
    this.begin().catch((error: Error) => {
      const level = error instanceof UnsupportedFormatError ? "error" : "warn";
      this.options.log[level]({ reason: error.message }, "cannot join the leader election; retrying");
      this.scheduleRetry();
    });
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.retry);
    if (this.term) await this.end(this.term);
  }

  private async begin(): Promise<void> {
    const { settings, address, leadership } = this.options;
    const zookeeper = await ZookeeperClient.connect({
      servers: settings.zk_hosts,
      ...(settings.zk_auth ? { credentials: settings.zk_auth } : {}),
      sessionTimeoutMs: settings.zk_timeout,
    });
    const store = new Store(zookeeper, `${settings.zk_path}/state`, (error) => this.fail(term, error.message));
    // An instance that cannot read the data stays out of the election, so that one that can is elected.
    await store.assertReadable().catch(async (error: Error) => {
      await zookeeper.close();
      throw error;
    });
    const latch = new LeaderLatch(zookeeper, `${settings.zk_path}/candidate`, address, {
      onElected: () => void this.lead(term).catch((error: Error) => this.fail(term, `cannot lead: ${error.message}`)),
      onDeposed: () => this.fail(term, "leadership lost"),
      onLeader: (leader) => {
        if (leader) leadership.address = leader;
        else delete leadership.address;
      },
    });
    const term: Term = { zookeeper, store, latch, detector: createMasterDetector(settings.master), isOver: false };
    this.term = term;
    zookeeper.onState((state) => {
      if (state === "expired") this.fail(term, "ZooKeeper session lost");
    });
    if (this.isClosed) return this.end(term);
    await latch.start().catch((error: Error) => this.fail(term, error.message));
  }

  private async lead(term: Term): Promise<void> {
    const { settings, leadership, log } = this.options;
    log.info("elected");
    const leader = await Leader.start({
      settings,
      store: term.store,
      detector: term.detector,
      log,
      onFatal: (reason) => this.fail(term, reason),
    });
    if (term.isOver) leader.close();
    else leadership.leader = leader;
  }

  private fail(term: Term, reason: string): void {
    if (term.isOver) return;
    this.options.log.error({ reason }, "stepping down");
    void this.end(term).finally(() => this.scheduleRetry());
  }

  private async end(term: Term): Promise<void> {
    const { leadership } = this.options;
    if (term.isOver) return;
    term.isOver = true;
    leadership.leader?.close();
    delete leadership.leader;
    delete leadership.address;
    await term.detector.close();
    if (term.zookeeper.state === "connected") await term.latch.close().catch(() => {});
    await term.zookeeper.close();
  }

  private scheduleRetry(): void {
    if (!this.isClosed) this.retry = setTimeout(() => this.start(), retryMs);
  }
}
