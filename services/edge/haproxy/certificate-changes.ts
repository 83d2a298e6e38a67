import { X509Certificate } from "node:crypto";
import type { CertificateFiles, Certificates } from "./certificate-files";
import type { MasterSocket } from "./master-socket";

/** The end of HAProxy's response to a successful command. */
const DONE = /Success!$/;

/**
 * Loads new and changed certificates into a running HAProxy. Existing connections are unaffected. Removed certificates
 * stay until the next reload.
 * @throws Error with HAProxy's message if it rejects a certificate; the file remains for the next reload
 */
export async function changeCertificates(
  proxy: MasterSocket,
  files: CertificateFiles,
  certificates: Certificates,
): Promise<void> {
  const run = async (what: string, command: string, expected: RegExp) => {
    const response = await proxy.worker(command);
    if (!expected.test(response)) throw new Error(`HAProxy failed to ${what}: ${response}`);
  };
  for (const [name, pem] of certificates) {
    const path = files.path(name);
    const status = await proxy.worker(`show ssl cert ${path}`);
    const isListed = status.includes("Status: Used");
    const fingerprint = new X509Certificate(pem).fingerprint.replaceAll(":", "");
    if (isListed && status.includes(fingerprint)) continue;

    if (!status.includes("Status: ")) await run(`create ${path}`, `new ssl cert ${path}`, /^New empty/);
    // An empty line would terminate the command's payload.
    const text = pem.split("\n").filter(Boolean).join("\n");
    await run(`load ${path}`, `set ssl cert ${path} <<\n${text}\n`, /^Transaction (created|updated)/);
    await run(`commit ${path}`, `commit ssl cert ${path}`, DONE);
    if (!isListed) await run(`enable ${path}`, `add ssl crt-list ${files.list} ${path}`, DONE);
  }
}
