import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/**
 * Gives a front proxy a certificate, as services/edge would.
 * @param routesDir as this computer has it
 * @param seenAs as HAProxy has it
 */
export async function writeTestCertificate(routesDir: string, hostName: string, seenAs = routesDir): Promise<void> {
  const dir = join(routesDir, "certificates");
  await mkdir(dir);
  await writeFile(join(dir, "own.pem"), await testCertificate(hostName));
  await writeFile(join(dir, "list"), `${seenAs}/certificates/own.pem !*\n`);
}

/** A self-signed certificate and its key as one PEM text. Made by the host's openssl, which comes with its ca-certificates. */
export async function testCertificate(hostName: string): Promise<string> {
  const { stdout } = await run("openssl", [
    ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"],
    ...["-subj", `/CN=${hostName}`, "-addext", `subjectAltName=DNS:${hostName}`, "-keyout", "-", "-out", "-"],
  ]);
  return stdout;
}
