import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/**
 * Gives an ingress proxy a certificate, as services/edge would.
 * @param routesDir the path on the host
 * @param seenAs the path in HAProxy's container
 */
export async function writeTestCertificate(routesDir: string, hostName: string, seenAs = routesDir): Promise<void> {
  const dir = join(routesDir, "certificates");
  await mkdir(dir);
  await writeFile(join(dir, "own.pem"), await testCertificate(hostName));
  await writeFile(join(dir, "list"), `${seenAs}/certificates/own.pem !*\n`);
}

/** A self-signed certificate and its key as one PEM text. Uses the host's openssl, which ca-certificates depends on. */
export async function testCertificate(hostName: string): Promise<string> {
  const { stdout } = await run("openssl", [
    ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"],
    ...["-subj", `/CN=${hostName}`, "-addext", `subjectAltName=DNS:${hostName}`, "-keyout", "-", "-out", "-"],
  ]);
  return stdout;
}
