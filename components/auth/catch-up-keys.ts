import { createPublicKey, type KeyObject } from "node:crypto";
import type { Seed } from "../../plugins/drover/resources/identity";
import type { ChannelKeys } from "../../templates/machine/catch-up";
import { derive, derivedKey, Logins } from "./logins";

type Side = "core" | "slave";

const keyOf = (seed: Seed, side: Side): KeyObject => derivedKey(derive(seed, `catch-up key of ${side}`));

/** A P-256 key as a line of authorized_keys (RFC 5656). */
function sshPublicKey(key: KeyObject): string {
  const type = "ecdsa-sha2-nistp256";
  // The uncompressed point is the end of the DER encoding.
  const point = createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-65);
  const fields = [Buffer.from(type), Buffer.from("nistp256"), point];
  return `${type} ${Buffer.concat(fields.flatMap((field) => [Buffer.of(0, 0, 0, field.length), field])).toString("base64")}`;
}

/** The SSH keys with which slaves fetch their configuration from the core. They rotate with the seeds. */
export function catchUpKeys(seeds: readonly Seed[], side: Side): ChannelKeys {
  const { seedInUse, acceptedSeeds } = new Logins(seeds);
  return {
    own: keyOf(seedInUse, side).export({ format: "pem", type: "sec1" }).toString(),
    accepted: acceptedSeeds.map((seed) => sshPublicKey(keyOf(seed, side === "core" ? "slave" : "core"))),
  };
}
