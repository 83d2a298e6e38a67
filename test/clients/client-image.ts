import { existsSync } from "node:fs";
import { copyFile, cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { rootCertificates } from "node:tls";
import { docker } from "@drover/lib/test/image";

/** The host's CA bundle, which may include a proxy's CA. Package managers in the build need it too. */
const systemTrust = "/etc/ssl/certs/ca-certificates.crt";

/**
 * Builds the image of a third-party client. Docker's cache makes rebuilds cheap.
 * @param folder contains a Dockerfile, which gets the CA bundle as `ca.crt`, or requirements.txt and main.py
 * @returns the tag
 */
export async function buildClientImage(folder: string): Promise<string> {
  const context = await mkdtemp(join(tmpdir(), "drover-client-"));
  try {
    await cp(folder, context, { recursive: true });
    const isPython = existsSync(join(folder, "requirements.txt"));
    if (isPython) await cp(join(__dirname, "python.Dockerfile"), join(context, "Dockerfile"));
    const trust = join(context, "ca.crt");
    await copyFile(systemTrust, trust).catch(() => writeFile(trust, rootCertificates.join("\n")));
    const tag = `drover-test/client-${basename(join(folder, ".."))}-${basename(folder)}`;
    await docker("build", "--quiet", "--network", "host", "--tag", tag, context);
    return tag;
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}

/** Runs a client on the host network and returns its output. @throws Error with the client's error output */
export function runClient(tag: string, ...args: string[]): Promise<string> {
  return docker("run", "--rm", "--network", "host", "--label", "drover.test=clients", tag, ...args);
}
