import { X509Certificate } from "node:crypto";

/**
 * When a certificate is due for renewal: halfway through its validity.
 * @returns undefined when it expires with its CA, so that a new one would last no longer
 */
export function dueAt(certificate: string, caCertificate: string): Date | undefined {
  const { validFrom, validTo } = new X509Certificate(certificate);
  const [from, to] = [Date.parse(validFrom), Date.parse(validTo)];
  return to < Date.parse(new X509Certificate(caCertificate).validTo) ? new Date((from + to) / 2) : undefined;
}

/** Whether the next update renews the certificate. */
export function isDue(certificate: string, caCertificate: string): boolean {
  const due = dueAt(certificate, caCertificate);
  return due !== undefined && Date.now() > due.getTime();
}
