import type { AppTraffic } from "@drover/lib/marathon/app-traffic";

export interface TrafficRate {
  /** Per second. */
  requests: number;
  /** Per second. */
  errors: number;
  /** The mean time to first byte; 0 without requests. */
  answerMs: number;
}

/**
 * The traffic through all proxies between two samples.
 * @param before counters by proxy. A proxy that is missing from either sample is ignored.
 */
export function trafficRate(
  before: ReadonlyMap<string, AppTraffic>,
  after: ReadonlyMap<string, AppTraffic>,
  seconds: number,
): TrafficRate {
  const rate = { requests: 0, errors: 0, answerMs: 0 };
  for (const [proxy, now] of after) {
    const previous = before.get(proxy);
    if (!previous) continue;
    // A smaller counter means that the proxy restarted from zero.
    const { requests, errors } = now.requests < previous.requests ? { requests: 0, errors: 0 } : previous;
    rate.requests += now.requests - requests;
    rate.errors += now.errors - errors;
    rate.answerMs += now.answerMs * (now.requests - requests);
  }
  return {
    requests: rate.requests / seconds,
    errors: rate.errors / seconds,
    answerMs: rate.requests > 0 ? rate.answerMs / rate.requests : 0,
  };
}
