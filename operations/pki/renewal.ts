import { X509Certificate } from "node:crypto";

/**
 * From when on an update issues a certificate again: when half of its life is over.
 * @returns undefined where a new one would live no longer, since none outlives its authority
 */
export function dueAt(certificate: string, authority: string): Date | undefined {
  const { validFrom, validTo } = new X509Certificate(certificate);
  const [from, to] = [Date.parse(validFrom), Date.parse(validTo)];
  return to < Date.parse(new X509Certificate(authority).validTo) ? new Date((from + to) / 2) : undefined;
}

/** Whether an update issues a certificate again. */
export function isDue(certificate: string, authority: string): boolean {
  const due = dueAt(certificate, authority);
  return due !== undefined && Date.now() > due.getTime();
}
