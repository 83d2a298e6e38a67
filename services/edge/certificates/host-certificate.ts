import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";

/** What is known of the certificate that was ordered for a host name. */
export interface HostCertificate {
  /** Certificate, chain and key; undefined while there is none. */
  pem?: string;
  /** When it was last ordered, in milliseconds since 1970. */
  triedAt: number;
  /** Why that failed. */
  problem?: string;
  /** An account before this one has ordered it: who has the key of that may know the key of this, too. */
  isInherited?: boolean;
}

/** Authorities count failures, and refuse a host name with five of them in an hour. */
const retryMs = 3600_000;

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

/** Whether a third of its life is left, or less: the time at which authorities want a certificate renewed. */
export function isOld(pem: string, now: number): boolean {
  const { from, to } = validityOf(pem);
  return now > to - (to - from) / 3;
}

/**
 * Whether a certificate is to be ordered for a host name.
 * @param isRotating proxies may answer the authority for either account, so that an order may fail
 */
export function isDue(known: HostCertificate | undefined, now: number, isRotating: boolean): boolean {
  if (!known) return true;
  if (known.problem !== undefined && now < known.triedAt + retryMs) return false;
  if (known.isInherited && !isRotating) return true;
  return known.pem === undefined || isOld(known.pem, now);
}
