import { createPrivateKey, createPublicKey, type KeyObject, webcrypto } from "node:crypto";
import type { Seed } from "../../plugins/drover/resources/identity";
import { derivedKey } from "./derived-key";
import { derive, type Logins } from "./logins";

/** By what the members of a circle know each other in TLS, as PEM: a password in the form of a certificate. */
export interface Circle {
  /** The same for all members. */
  certificate: string;
  key: string;
  /** One for each seed. They have signed nothing else, unlike the cluster's authority. */
  authorities: string;
}

/** Its signatures have nothing random, so that a seed always gives the same certificates. */
const signing = { name: "Ed25519" };

/** What PKCS #8 has before the 32 bytes of such a key (RFC 8410). */
const keyHead = Buffer.from("302e020100300506032b657004220420", "hex");

/** They end with their seed, not with time. */
const validity = { notBefore: new Date("2020-01-01"), notAfter: new Date("2120-01-01") };

async function issue(seed: Seed, name: string) {
  // Loaded only here: they would slow every update of a cluster without passwords inside.
  await import("reflect-metadata");
  const x509 = await import("@peculiar/x509");
  const secret = Buffer.concat([keyHead, derive(seed, `authority of ${name}`)]);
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
  // ZooKeeper reads no key of Ed25519.
  const key = derivedKey(derive(seed, `member of ${name}`));
  return {
    authority: await sign(createPrivateKey({ key: secret, format: "der", type: "pkcs8" }), true),
    certificate: await sign(key, false),
    key: key.export({ format: "pem", type: "pkcs8" }).toString(),
  };
}

/** The circle of ZooKeeper's members, or of those who may read the registry. */
export async function circleOf({ seedInUse, acceptedSeeds }: Logins, name: "zookeeper" | "registry"): Promise<Circle> {
  const { certificate, key } = await issue(seedInUse, name);
  const accepted = await Promise.all(acceptedSeeds.map((seed) => issue(seed, name)));
  return { certificate, key, authorities: accepted.map(({ authority }) => authority).join("") };
}
