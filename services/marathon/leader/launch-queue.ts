import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { type RejectReason, rejectReasons } from "@drover/lib/marathon/reject-reasons";
import type { Offer } from "@drover/lib/mesos/types";
import { RateLimiter } from "./rate-limiter";

export interface RejectSummary {
  reason: RejectReason;
  declined: number;
  processed: number;
}

/** An offer that did not fit. */
export interface UnusedOffer {
  offer: Offer;
  reason: RejectReason;
  timestamp: string;
}

interface Entry {
  app: RunSpec;
  count: number;
  since: string;
  processed: number;
  unused: number;
  lastUnusedOfferAt?: string;
  lastUsedOfferAt?: string;
  /** When an offer that fitted was first passed over for a better one. */
  heldSinceMs?: number;
  /** Reasons since the entry is there, and those of the last round of offers. */
  rejects: Map<RejectReason, number>;
  lastRejects: RejectReason[];
  /** By agent: the last offer of each that did not fit. */
  unusedOffers: Map<string, UnusedOffer>;
}

/** The tasks that are wanted and have no offer yet, by app, with what became of the offers so far. */
export class LaunchQueue {
  readonly rateLimiter = new RateLimiter();
  private readonly entries = new Map<string, Entry>();
  /** By app: instances whose tasks have failed and that go on with the next ones. */
  private readonly unfinished = new Map<string, Instance[]>();

  /** Sets how many tasks of an app are missing; 0 takes it from the queue. What hindered a former configuration is over. */
  want(app: RunSpec, count: number): void {
    if (count === 0) {
      this.entries.delete(app.id);
      return;
    }
    const known = this.entries.get(app.id);
    const isSame = known !== undefined && configVersion(known.app) === configVersion(app);
    const entry = isSame
      ? known
      : {
          since: new Date().toISOString(),
          processed: 0,
          unused: 0,
          rejects: new Map(),
          lastRejects: [],
          unusedOffers: new Map(),
        };
    this.entries.set(app.id, { ...entry, app, count });
  }

  forget(appId: string): void {
    this.entries.delete(appId);
    this.unfinished.delete(appId);
    this.rateLimiter.reset(appId);
  }

  /** The task of an instance has failed: the next one that is launched for its app continues it. */
  failed(instance: Instance): void {
    this.unfinished.set(instance.appId, [...(this.unfinished.get(instance.appId) ?? []), instance]);
  }

  /** An instance of the same configuration that the next task belongs to; undefined: a new one. */
  unfinishedOf(app: RunSpec): Instance | undefined {
    return this.unfinished.get(app.id)?.find((each) => each.configVersion === configVersion(app));
  }

  /** One of the missing tasks has got its offer. */
  launched({ appId, id }: Instance): void {
    const others = this.unfinished.get(appId)?.filter((each) => each.id !== id);
    if (others) this.unfinished.set(appId, others);
    const entry = this.entries.get(appId);
    if (entry === undefined) return;
    const now = new Date().toISOString();
    this.entries.set(appId, { ...entry, count: entry.count - 1, processed: entry.processed + 1, lastUsedOfferAt: now });
    if (entry.count === 1) this.entries.delete(appId);
  }

  /** A round of offers begins: its reasons replace those of the last one. */
  beginRound(): void {
    for (const entry of this.entries.values()) entry.lastRejects = [];
  }

  rejected(appId: string, reason: RejectReason, offer: Offer): void {
    const entry = this.entries.get(appId);
    if (entry === undefined) return;
    entry.processed++;
    entry.unused++;
    const timestamp = new Date().toISOString();
    entry.lastUnusedOfferAt = timestamp;
    entry.unusedOffers.set(offer.agent_id.value, { offer, reason, timestamp });
    entry.rejects.set(reason, (entry.rejects.get(reason) ?? 0) + 1);
    entry.lastRejects.push(reason);
  }

  /** The hosts whose offers did not fit an app. */
  unfitHostsOf(appId: string): string[] {
    return [...(this.entries.get(appId)?.unusedOffers.values() ?? [])].map(({ offer }) => offer.hostname);
  }

  /** An app passes an offer over for a better one. @returns milliseconds since it first did */
  holdBack(appId: string, nowMs: number): number {
    const entry = this.entries.get(appId);
    if (entry === undefined) return 0;
    entry.heldSinceMs ??= nowMs;
    return nowMs - entry.heldSinceMs;
  }

  /** Apps whose tasks may start now, those that wait longest first. */
  ready(nowMs: number): RunSpec[] {
    return [...this.entries.values()]
      .map((entry) => entry.app)
      .filter((app) => this.rateLimiter.leftMs(app, nowMs) === 0);
  }

  isEmpty(): boolean {
    return this.entries.size === 0;
  }

  /** Missing tasks of an app. */
  countOf(appId: string): number {
    return this.entries.get(appId)?.count ?? 0;
  }

  /** The queue, app by app. */
  describe(nowMs: number): QueueItem[] {
    return [...this.entries.values()].map((entry) => {
      const leftMs = this.rateLimiter.leftMs(entry.app, nowMs);
      return {
        app: entry.app,
        count: entry.count,
        since: entry.since,
        delay: { timeLeftSeconds: Math.ceil(leftMs / 1000), overdue: leftMs === 0 },
        processedOffersSummary: {
          processedOffersCount: entry.processed,
          unusedOffersCount: entry.unused,
          ...(entry.lastUnusedOfferAt ? { lastUnusedOfferAt: entry.lastUnusedOfferAt } : {}),
          ...(entry.lastUsedOfferAt ? { lastUsedOfferAt: entry.lastUsedOfferAt } : {}),
          rejectSummaryLastOffers: summarise(countOf(entry.lastRejects)),
          rejectSummaryLaunchAttempt: summarise(entry.rejects),
        },
        lastUnusedOffers: [...entry.unusedOffers.values()],
      };
    });
  }
}

export interface QueueItem {
  app: RunSpec;
  count: number;
  since: string;
  delay: { timeLeftSeconds: number; overdue: boolean };
  processedOffersSummary: {
    processedOffersCount: number;
    unusedOffersCount: number;
    lastUnusedOfferAt?: string;
    lastUsedOfferAt?: string;
    rejectSummaryLastOffers: RejectSummary[];
    rejectSummaryLaunchAttempt: RejectSummary[];
  };
  lastUnusedOffers: UnusedOffer[];
}

function countOf(reasons: RejectReason[]): Map<RejectReason, number> {
  const counts = new Map<RejectReason, number>();
  for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return counts;
}

/** Every reason in the order of the checks: how many offers came so far and how many ended there. */
function summarise(declined: ReadonlyMap<RejectReason, number>): RejectSummary[] {
  let processed = [...declined.values()].reduce((sum, each) => sum + each, 0);
  return rejectReasons.map((reason) => {
    const count = declined.get(reason) ?? 0;
    const summary = { reason, declined: count, processed };
    processed -= count;
    return summary;
  });
}
