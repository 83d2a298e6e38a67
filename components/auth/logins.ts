import { createHmac } from "node:crypto";
import { type Credentials, formatCredentials } from "@drover/lib/credentials";
import type { Seed } from "../../plugins/drover/resources/identity";

/**
 * Who somebody is inside a cluster.
 * - `core` may do everything, and never leaves the core machines and whoever runs the cluster.
 * - `reader` is for the name servers, which everybody talks to: it reads tasks and configuration.
 * - `slave` is what slaves show to the core: it starts nothing.
 * - `visitor` is what the core shows to slaves, who thereby know it: it changes nothing in the core.
 */
export type Role = "core" | "reader" | "slave" | "visitor";

/** Where services have their passwords, in containers and on slaves. */
export const loginsFolder = "/etc/drover/logins";

/** As a setting names the content of a file there. */
export const loginSetting = (name: string) => `file://${loginsFolder}/${name}`;

/** 32 bytes, from which nothing leads to the seed or to what it gives for another purpose. */
export function derive({ secret }: Seed, purpose: string): Buffer {
  return createHmac("sha256", secret).update(purpose).digest();
}

const passwordOf = (seed: Seed, name: string) => derive(seed, `password of ${name}`).toString("hex", 0, 20);

/** `user:password`, one a line. */
export const loginLines = (all: readonly Credentials[]) => all.map(formatCredentials).join("\n");

/** The passwords inside a cluster. */
export class Logins {
  readonly seedInUse: Seed;
  /** In an order that stays when another one comes into use, so that who only accepts them need not start again. */
  readonly acceptedSeeds: readonly Seed[];

  constructor(private readonly seeds: readonly Seed[]) {
    const [first] = seeds;
    if (!first) throw new Error("the cluster's identity has no seed for passwords: `drover up` gives it one");
    this.seedInUse = first;
    this.acceptedSeeds = seeds.toSorted((a, b) => a.generation - b.generation);
  }

  /** What a client shows. The name has the generation, since Mesos and nginx know one password of a name. */
  of(role: Role, seed = this.seedInUse): Credentials {
    return { user: `${role}-${seed.generation}`, password: passwordOf(seed, role) };
  }

  /** For who is client and server at once: all that hold, the one in use first. */
  all(role: Role): Credentials[] {
    return this.seeds.map((seed) => this.of(role, seed));
  }

  /** What a server takes. */
  accepted(role: Role): Credentials[] {
    return this.acceptedSeeds.map((seed) => this.of(role, seed));
  }

  /** A framework's name has no generation: Mesos never lets it change. */
  framework(name: string, seed = this.seedInUse): { principal: string; secret: string } {
    const principal = principalOf(name);
    return { principal, secret: passwordOf(seed, principal) };
  }
}

/** What Mesos calls a framework. */
export function principalOf(framework: string): string {
  return `framework-${framework}`;
}
