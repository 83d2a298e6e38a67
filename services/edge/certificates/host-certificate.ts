import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";

/** The stored state of a host's ACME certificate. */
export interface HostCertificate {
  /** Certificate, chain and key; undefined while there is none. */
  pem?: string;
  /** The time of the last order, in Unix milliseconds. */
  triedAt: number;
  /** Why the last order failed. */
  problem?: string;
  /** The number of consecutive failed orders. */
  failures?: number;
  /** When a failed order may be retried, in Unix milliseconds. */
  retryAt?: number;
  /** Ordered by a previous account. Anyone with that account's key may know this certificate's key. */
  isInherited?: boolean;
}

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

/** For failures that an earlier release recorded, which have no `retryAt`. */
const legacyRetryMs = 60 * minuteMs;

/** Let's Encrypt's longest rate limit lasts a week, so a longer `Retry-After` is assumed to be a mistake. */
const longestRetryAfterMs = 8 * dayMs;

/**
 * Records a failed order. The delay grows fourfold from a minute to a day, which stays below Let's Encrypt's limit of five
 * failures an hour for a host name.
 * @param retryAfterMs how long the CA asked to wait
 */
export function withFailure(
  known: HostCertificate | undefined,
  problem: string,
  now: number,
  retryAfterMs = 0,
): HostCertificate & { retryAt: number } {
  const failures = (known?.failures ?? 0) + 1;
  const backoffMs = Math.min(minuteMs * 4 ** (failures - 1), dayMs);
  const retryAt = now + Math.max(backoffMs, Math.min(retryAfterMs, longestRetryAfterMs));
  return { ...known, triedAt: now, problem, failures, retryAt };
}

export interface Validity {
  from: number;
  to: number;
}

export function validityOf(pem: string): Validity {
  const { validFrom, validTo } = new X509Certificate(pem);
  return { from: Date.parse(validFrom), to: Date.parse(validTo) };
}

/** Whether the text has a complete certificate chain and the matching key. */
export function isLoadable(pem: string): boolean {
  try {
    createSecureContext({ cert: pem, key: pem });
    // An empty text passes as "no certificate".
    return pem !== "";
  } catch {
    return false;
  }
}

/** Whether less than a third of the lifetime remains, which is when CAs recommend renewal. */
export function isOld(pem: string, now: number): boolean {
  const { from, to } = validityOf(pem);
  return now > to - (to - from) / 3;
}

/**
 * Whether to order a certificate for a host now.
 * @param isRotating during an account rotation, proxies may respond to challenges for either account, so orders may fail
 */
export function isDue(known: HostCertificate | undefined, now: number, isRotating: boolean): boolean {
  if (!known) return true;
  if (known.problem !== undefined && now < retryTime(known)) return false;
  if (known.isInherited && !isRotating) return true;
  return known.pem === undefined || isOld(known.pem, now);
}

/** During an upgrade, an earlier release may record a newer failure and leave `retryAt` as it was. */
function retryTime({ triedAt, retryAt = 0 }: HostCertificate): number {
  return retryAt > triedAt ? retryAt : triedAt + legacyRetryMs;
}
