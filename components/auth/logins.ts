import { createECDH, createHmac, createPrivateKey, type KeyObject } from "node:crypto";
import { type Credentials, formatCredentials } from "@drover/lib/credentials";
import type { Seed } from "../../plugins/drover/resources/identity";

/**
 * The internal accounts of a cluster.
 * - `core` has full access. Only core machines and the operator have it.
 * - `reader` is for the DNS servers, which everyone can reach. It reads tasks and configuration.
 * - `slave` authenticates slaves to the core. It cannot start tasks.
 * - `visitor` authenticates the core to slaves. It cannot change anything in the core.
 */
export type Role = "core" | "reader" | "slave" | "visitor";

/** The folder with a service's passwords, in containers and on slaves. */
export const loginsFolder = "/etc/drover/logins";

/** A setting's value that refers to a file in that folder. */
export const loginSetting = (name: string) => `file://${loginsFolder}/${name}`;

/** Derives 32 bytes that reveal neither the seed nor what it gives for other purposes. */
export function derive({ secret }: Seed, purpose: string): Buffer {
  return createHmac("sha256", secret).update(purpose).digest();
}

const passwordOf = (seed: Seed, name: string) => derive(seed, `password of ${name}`).toString("hex", 0, 20);

/** One `user:password` on each line. */
export const loginLines = (all: readonly Credentials[]) => all.map(formatCredentials).join("\n");

/** A cluster's internal passwords. */
export class Logins {
  readonly seedInUse: Seed;
  /** Sorted, so that servers need no restart when clients switch to another seed. */
  readonly acceptedSeeds: readonly Seed[];

  constructor(private readonly seeds: readonly Seed[]) {
    const [first] = seeds;
    if (!first) throw new Error("the cluster's identity has no password seed; run `drover up` to add one");
    this.seedInUse = first;
    this.acceptedSeeds = seeds.toSorted((a, b) => a.generation - b.generation);
  }

  /**
   * The credentials that a client sends. The user name has the generation, because Mesos and nginx allow one password
   * per user.
   */
  of(role: Role, seed = this.seedInUse): Credentials {
    return { user: `${role}-${seed.generation}`, password: passwordOf(seed, role) };
  }

  /** All valid credentials, the current ones first, for a service that is both client and server. */
  all(role: Role): Credentials[] {
    return this.seeds.map((seed) => this.of(role, seed));
  }

  /** The credentials that a server accepts. */
  accepted(role: Role): Credentials[] {
    return this.acceptedSeeds.map((seed) => this.of(role, seed));
  }

  /** A framework's principal has no generation, because Mesos never lets it change. */
  framework(name: string, seed = this.seedInUse): { principal: string; secret: string } {
    const principal = principalOf(name);
    return { principal, secret: passwordOf(seed, principal) };
  }
}

/** A framework's Mesos principal. */
export function principalOf(framework: string): string {
  return `framework-${framework}`;
}

/** Turns 32 secret bytes into a P-256 private key. */
export function derivedKey(secret: Buffer): KeyObject {
  const pair = createECDH("prime256v1");
  pair.setPrivateKey(secret);
  // An uncompressed point: the byte 4, then both coordinates.
  const point = pair.getPublicKey();
  const [x, y, d] = [point.subarray(1, 33), point.subarray(33), secret].map((part) => part.toString("base64url"));
  return createPrivateKey({ format: "jwk", key: { crv: "P-256", kty: "EC", x, y, d } });
}
