import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { Environment } from "../../stacks/environment";
import { invalidSetting } from "../../stacks/invalid-setting";

/** The content of the files that the certificate settings refer to, in PEM. */
export interface CertificateFiles {
  /** A certificate, its chain and its key. */
  given?: string;
  /** The CA of the ACME server. */
  ca?: string;
  /** The CA of the OpenID Connect provider. */
  providerCa?: string;
}

/** @throws Error that names the setting whose file or key is invalid; it never contains a key */
export function readCertificateFiles({ certificate: { file, key, acme }, oidc }: Environment): CertificateFiles {
  const ca = acme?.caFile === undefined ? undefined : readCertificate("certificate.acme.caFile", acme.caFile);
  if (file === undefined && key !== undefined) {
    throw new Error(invalidSetting("certificate.file", undefined, "certificate.key needs its certificate"));
  }
  return {
    ...(ca && { ca }),
    ...(oidc?.caFile && { providerCa: readCertificate("oidc.caFile", oidc.caFile) }),
    ...(file !== undefined && { given: `${readCertificate("certificate.file", file)}\n${keyOf(file, key)}` }),
  };
}

function readCertificate(setting: string, file: string): string {
  const text = attempt(setting, file, "a readable file on this host", () => readFileSync(file, "utf8"));
  attempt(setting, file, "a certificate in PEM, followed by its chain", () => new X509Certificate(text));
  return text;
}

function keyOf(file: string, key = ""): string {
  const shown = key === "" ? undefined : "…";
  const found = attempt("certificate.key", shown, "a key in PEM, without a passphrase", () => createPrivateKey(key));
  if (!new X509Certificate(readFileSync(file)).checkPrivateKey(found)) {
    throw new Error(invalidSetting("certificate.key", shown, `it must be the key of the certificate in ${file}`));
  }
  return key;
}

function attempt<T>(setting: string, shown: string | undefined, advice: string, reading: () => T): T {
  try {
    return reading();
  } catch {
    throw new Error(invalidSetting(setting, shown, `it must be ${advice}`));
  }
}
