import { createPrivateKey, createPublicKey, type KeyObject, webcrypto } from "node:crypto";
import type { Seed } from "../../plugins/drover/resources/identity";
import { derive, derivedKey, type Logins } from "./logins";

/** Mutual TLS credentials in PEM, shared by a group of peers. */
export interface MutualTlsCredentials {
  /** The same for all peers. */
  certificate: string;
  key: string;
  /** One CA for each seed. Unlike the cluster's CA, they sign nothing else. */
  authorities: string;
}

/** Ed25519 signatures are deterministic, so a seed always gives the same certificates. */
const signing = { name: "Ed25519" };

/** The PKCS #8 header of an Ed25519 private key (RFC 8410). */
const keyHeader = Buffer.from("302e020100300506032b657004220420", "hex");

/** The certificates never expire; rotating the seed replaces them. */
const validity = { notBefore: new Date("2020-01-01"), notAfter: new Date("2120-01-01") };

async function issue(seed: Seed, name: string) {
  // Loaded on use, because they would slow every update of a cluster without internal authentication.
  await import("reflect-metadata");
  const x509 = await import("@peculiar/x509");
  const secret = Buffer.concat([keyHeader, derive(seed, `authority of ${name}`)]);
  const signingKey = await webcrypto.subtle.importKey("pkcs8", secret, signing, false, ["sign"]);
  const issuer = `CN=Drover ${name} ${seed.generation}`;
  const sign = async (key: KeyObject, isAuthority: boolean) => {
    const certificate = await x509.X509CertificateGenerator.create(
      {
        ...validity,
        serialNumber: isAuthority ? "01" : "02",
        subject: isAuthority ? issuer : `CN=${name}`,
        issuer,
        publicKey: createPublicKey(key).export({ format: "der", type: "spki" }),
        signingKey,
        signingAlgorithm: signing,
        extensions: [new x509.BasicConstraintsExtension(isAuthority, undefined, true)],
      },
      globalThis.crypto,
    );
    return `${certificate.toString("pem")}\n`;
  };
  // ZooKeeper cannot read Ed25519 keys.
  const key = derivedKey(derive(seed, `member of ${name}`));
  return {
    authority: await sign(createPrivateKey({ key: secret, format: "der", type: "pkcs8" }), true),
    certificate: await sign(key, false),
    key: key.export({ format: "pem", type: "pkcs8" }).toString(),
  };
}

/** Derives the credentials of ZooKeeper's members, or of the registry's readers. */
export async function deriveMutualTlsCredentials(
  { seedInUse, acceptedSeeds }: Logins,
  name: "zookeeper" | "registry",
): Promise<MutualTlsCredentials> {
  const { certificate, key } = await issue(seedInUse, name);
  const accepted = await Promise.all(acceptedSeeds.map((seed) => issue(seed, name)));
  return { certificate, key, authorities: accepted.map(({ authority }) => authority).join("") };
}
