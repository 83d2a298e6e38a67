import { randomBytes, randomInt } from "node:crypto";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { type CertificateAuthority, createCertificateAuthority } from "./certificates";

/** A cluster's CA, SSH key and password. */
export interface Keys extends CertificateAuthority {
  sshPublicKey: string;
  sshPrivateKey: string;
  password: string;
}

/** All secrets that one rotation introduces and the next one retires. */
export interface Generation extends Keys {
  generation: number;
  seed: string;
}

const passwordAlphabet = "abcdefghijkmnopqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
/** 24 of 57 characters is 139 bits, so the ingress proxies can safely store a plain digest. */
const passwordLength = 24;

function generatePassword(): string {
  return Array.from({ length: passwordLength }, () => passwordAlphabet[randomInt(passwordAlphabet.length)]).join("");
}

/** 256 bits, in hexadecimal. */
export const generateSeed = () => randomBytes(32).toString("hex");

/** Generates secrets that are independent of all earlier ones. */
export async function createGeneration(cluster: string, generation: number): Promise<Generation> {
  // Two CAs are trusted during a rotation, and some clients look them up by name only.
  const name = generation === 0 ? cluster : `${cluster}.${generation}`;
  const ssh = generateKeyPair(name);
  return {
    generation,
    ...(await createCertificateAuthority(name)),
    sshPublicKey: ssh.public.trim(),
    sshPrivateKey: ssh.private,
    password: generatePassword(),
    seed: generateSeed(),
  };
}

/** Picks only the fields of {@link Keys}. */
export function keysOf({ caCertificate, caKey, sshPublicKey, sshPrivateKey, password }: Keys): Keys {
  return { caCertificate, caKey, sshPublicKey, sshPrivateKey, password };
}
