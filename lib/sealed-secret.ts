import { createCipheriv, createDecipheriv, createHmac } from "node:crypto";

/** The path of the cluster's key in the Marathon and Chronos containers. */
export const secretsKeyFile = "/secrets.key";

const prefix = "sealed:";
const algorithm = "aes-256-gcm";
const [nonceBytes, tagBytes] = [12, 16];

/** Matches sealed values within a text. */
export const sealedText = /sealed:[\w-]+/g;

/** Combines keys of 64 hex digits into one value. The first key encrypts; any of them decrypts. */
export function keyRing(keys: readonly string[]): string {
  return keys.join(",");
}

/** The keys of a {@link keyRing}. Any other text is a single key, even if it contains commas. */
export function keysIn(ring: string): string[] {
  return /^[\da-f]{64}(,[\da-f]{64})+$/.test(ring) ? ring.split(",") : [ring];
}

/**
 * Encrypts a value for use in a definition. Encryption is deterministic, so resubmitting a definition changes nothing.
 * @param ring an unguessable text, or a {@link keyRing}
 */
export function seal(ring: string, value: string): string {
  const [key = ring] = keysIn(ring);
  const nonce = derive(key, `nonce ${value}`).subarray(0, nonceBytes);
  const cipher = createCipheriv(algorithm, derive(key, "encryption"), nonce);
  const ciphertext = Buffer.concat([cipher.update(value, "utf8"), cipher.final()]);
  return prefix + Buffer.concat([nonce, cipher.getAuthTag(), ciphertext]).toString("base64url");
}

/** Decrypts a sealed value; undefined if the key is wrong or the value is corrupt. */
export function unseal(ring: string, sealed: string): string | undefined {
  return keysIn(ring)
    .map((key) => decrypt(key, sealed))
    .find((value) => value !== undefined);
}

function decrypt(key: string, sealed: string): string | undefined {
  const all = Buffer.from(sealed.slice(prefix.length), "base64url");
  const [nonce, tag] = [all.subarray(0, nonceBytes), all.subarray(nonceBytes, nonceBytes + tagBytes)];
  try {
    const decipher = createDecipheriv(algorithm, derive(key, "encryption"), nonce, { authTagLength: tagBytes });
    decipher.setAuthTag(tag);
    return decipher.update(all.subarray(nonceBytes + tagBytes), undefined, "utf8") + decipher.final("utf8");
  } catch {
    return undefined;
  }
}

export function isSealed(text: string): boolean {
  return text.startsWith(prefix);
}

/** Derives a 32-byte subkey. */
function derive(key: string, purpose: string): Buffer {
  return createHmac("sha256", key).update(purpose).digest();
}
