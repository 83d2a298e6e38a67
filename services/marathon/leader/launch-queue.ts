import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { type RejectReason, rejectReasons } from "@drover/lib/marathon/reject-reasons";
import type { DeclinedOffers, QueueEntry } from "@drover/lib/marathon/types";
import type { Offer } from "@drover/lib/mesos/types";
import { RateLimiter } from "./rate-limiter";

export interface RejectSummary extends DeclinedOffers {
  processed: number;
}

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
  /** When a matching offer was first declined in favour of a better one. */
  deferredSinceMs?: number;
  /** `rejects` counts reasons since the entry was created; `lastRejects` covers the last round of offers. */
  rejects: Map<RejectReason, number>;
  lastRejects: RejectReason[];
  /** The last rejected offer of each agent. */
  unusedOffers: Map<string, UnusedOffer>;
}

/** The pending launches of each app, with statistics on the offers so far. */
export class LaunchQueue {
  readonly rateLimiter = new RateLimiter();
  /** By app id, or by {@link canaryKey}: an app's canary must not wait for the app's own launches. */
  private readonly entries = new Map<string, Entry>();
  /** By app: the instances whose task failed. Replacement tasks reuse their ids. */
  private readonly unfinished = new Map<string, Instance[]>();

  /** Sets an app's number of pending launches; 0 dequeues it. A configuration change resets its statistics. */
  setPending(app: RunSpec, count: number, isCanary = false): void {
    const key = isCanary ? canaryKey(app.id) : app.id;
    if (count === 0) {
      this.entries.delete(key);
      return;
    }
    const known = this.entries.get(key);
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
    this.entries.set(key, { ...entry, app, count });
  }

  forget(appId: string): void {
    this.entries.delete(appId);
    this.unfinished.delete(appId);
    this.rateLimiter.reset(appId);
  }

  /** Records a failed instance, which the app's next task reuses. */
  failed(instance: Instance): void {
    this.unfinished.set(instance.appId, [...(this.unfinished.get(instance.appId) ?? []), instance]);
  }

  /** A failed instance of the same configuration for the next task to reuse, if any. */
  reusableInstanceOf(app: RunSpec): Instance | undefined {
    return this.unfinished.get(app.id)?.find((each) => each.configVersion === configVersion(app));
  }

  /** Records that a pending launch was matched to an offer. */
  launched({ appId, id, version }: Instance): void {
    const others = this.unfinished.get(appId)?.filter((each) => each.id !== id);
    if (others) this.unfinished.set(appId, others);
    const key = this.keyOf({ id: appId, version });
    const entry = this.entries.get(key);
    if (entry === undefined) return;
    const now = new Date().toISOString();
    this.entries.set(key, { ...entry, count: entry.count - 1, processed: entry.processed + 1, lastUsedOfferAt: now });
    if (entry.count === 1) this.entries.delete(key);
  }

  /** Clears the rejection reasons of the previous round of offers. */
  beginRound(): void {
    for (const entry of this.entries.values()) entry.lastRejects = [];
  }

  rejected(app: RunSpec, reason: RejectReason, offer: Offer): void {
    const entry = this.entries.get(this.keyOf(app));
    if (entry === undefined) return;
    entry.processed++;
    entry.unused++;
    const timestamp = new Date().toISOString();
    entry.lastUnusedOfferAt = timestamp;
    entry.unusedOffers.set(offer.agent_id.value, { offer, reason, timestamp });
    entry.rejects.set(reason, (entry.rejects.get(reason) ?? 0) + 1);
    entry.lastRejects.push(reason);
  }

  /** Each agent's last offer that did not fit an app. */
  unfitOffersOf(app: RunSpec): Offer[] {
    return this.unusedOffersOf(app).map(({ offer }) => offer);
  }

  /** Why those offers did not fit. */
  declinedFor(app: RunSpec): RejectReason[] {
    return [...new Set(this.unusedOffersOf(app).map(({ reason }) => reason))];
  }

  /** Records that the app is waiting for a better offer. @returns how long it has waited, in milliseconds */
  defer(app: RunSpec, nowMs: number): number {
    const entry = this.entries.get(this.keyOf(app));
    if (entry === undefined) return 0;
    entry.deferredSinceMs ??= nowMs;
    return nowMs - entry.deferredSinceMs;
  }

  /** The apps that are not in backoff, oldest entry first. */
  ready(nowMs: number): RunSpec[] {
    return [...this.entries.values()]
      .map((entry) => entry.app)
      .filter((app) => this.rateLimiter.leftMs(app, nowMs) === 0);
  }

  isEmpty(): boolean {
    return this.entries.size === 0;
  }

  /** The app's number of pending launches. */
  countOf(app: RunSpec): number {
    return this.entries.get(this.keyOf(app))?.count ?? 0;
  }

  has(appId: string): boolean {
    return this.entries.has(appId);
  }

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

  private unusedOffersOf(app: RunSpec): UnusedOffer[] {
    return [...(this.entries.get(this.keyOf(app))?.unusedOffers.values() ?? [])];
  }

  private keyOf({ id, version }: Pick<RunSpec, "id" | "version">): string {
    return this.entries.get(canaryKey(id))?.app.version === version ? canaryKey(id) : id;
  }
}

const canaryKey = (appId: string): string => `${appId} canary`;

export interface QueueItem extends Pick<QueueEntry, "count" | "since" | "delay"> {
  app: RunSpec;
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

/** For each reason, in the order of the checks: how many offers reached the check, and how many failed it. */
function summarise(declined: ReadonlyMap<RejectReason, number>): RejectSummary[] {
  let processed = [...declined.values()].reduce((sum, each) => sum + each, 0);
  return rejectReasons.map((reason) => {
    const count = declined.get(reason) ?? 0;
    const summary = { reason, declined: count, processed };
    processed -= count;
    return summary;
  });
}
