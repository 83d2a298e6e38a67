import { createHmac } from "node:crypto";

/** The key that seals the secrets of apps. It is derived from the cluster's CA, and so is rotated with it. */
export function sealingKeyOf({ caKey }: { caKey: string }): string {
  return createHmac("sha256", caKey).update("secrets of apps").digest("hex");
}
