import { createHash } from "node:crypto";

const sha256 = (data: string | Buffer) => createHash("sha256").update(data).digest();

/** The number of leading zero bits, up to 32, in the double SHA-256 of a job and a nonce. */
export function zeroBits(job: string, nonce: number): number {
  return Math.clz32(sha256(sha256(`${job}${nonce}`)).readUInt32BE());
}
