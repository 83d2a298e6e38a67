import { createHash, createHmac } from "node:crypto";
import { derivedKey } from "../auth/logins";

/** An ACME account key, and the thumbprint that answers challenges (RFC 7638). */
export interface AcmeIdentity {
  /** PEM. */
  key: string;
  thumbprint: string;
}

/** Derives the cluster's ACME account from its CA key, so that nothing more is stored and both rotate together. */
export function acmeIdentity(caKey: string): AcmeIdentity {
  const secret = createHmac("sha256", caKey).update("ACME account").digest();
  const key = derivedKey(secret);
  const { crv, kty, x, y } = key.export({ format: "jwk" });
  return {
    key: key.export({ format: "pem", type: "pkcs8" }).toString(),
    thumbprint: createHash("sha256").update(JSON.stringify({ crv, kty, x, y })).digest("base64url"),
  };
}
