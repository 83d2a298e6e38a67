import { randomBytes, randomInt } from "node:crypto";
import { type CertificateAuthority, createCertificateAuthority } from "../pki/certificates";
import { generateKeyPair } from "../ssh/key-pair";

/** The secrets by which a cluster is known and entered. */
export interface Keys extends CertificateAuthority {
  sshPublicKey: string;
  sshPrivateKey: string;
  password: string;
}

/** All secrets that come with one rotation and go with the next. */
export interface Generation extends Keys {
  generation: number;
  seed: string;
}

const passwordAlphabet = "abcdefghijkmnopqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
/** 24 of 57 characters: 139 bits, beyond guessing, so that a plain digest of it may be kept by the front proxies. */
const passwordLength = 24;

function makePassword(): string {
  return Array.from({ length: passwordLength }, () => passwordAlphabet[randomInt(passwordAlphabet.length)]).join("");
}

/** 256 bits, in hexadecimal. */
export const generateSeed = () => randomBytes(32).toString("hex");

/** New secrets, none of which follows from an older one. */
export async function createGeneration(cluster: string, generation: number): Promise<Generation> {
  // Some clients look for an authority by its name alone, and two are trusted at once.
  const name = generation === 0 ? cluster : `${cluster}.${generation}`;
  const ssh = generateKeyPair(name);
  return {
    generation,
    ...(await createCertificateAuthority(name)),
    sshPublicKey: ssh.public.trim(),
    sshPrivateKey: ssh.private,
    password: makePassword(),
    seed: generateSeed(),
  };
}

/** The keys, and nothing else of what has them. */
export function keysOf({ caCertificate, caKey, sshPublicKey, sshPrivateKey, password }: Keys): Keys {
  return { caCertificate, caKey, sshPublicKey, sshPrivateKey, password };
}
