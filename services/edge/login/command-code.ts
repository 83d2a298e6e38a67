import { createHmac, timingSafeEqual } from "node:crypto";
import { pkceChallenge, type User } from "@drover/lib/access";

const lifetimeMs = 60_000;

const signed = (key: string, body: string, challenge: string) =>
  `${body}.${createHmac("sha256", key).update(`code ${body} ${challenge}`).digest("base64url")}`;

/**
 * The code that the browser passes to the CLI that started the login. Any edge can verify it, and it is useless without
 * the verifier, which only that CLI has.
 */
export function commandCode(key: string, user: User, challenge: string): string {
  return signed(
    key,
    Buffer.from(JSON.stringify({ user, end: Date.now() + lifetimeMs })).toString("base64url"),
    challenge,
  );
}

/** The user that a code was issued to; undefined if it is forged, expired or from another login. */
export function userOfCode(key: string, code: string, verifier: string): User | undefined {
  const [body = ""] = code.split(".");
  const [given, expected] = [Buffer.from(code), Buffer.from(signed(key, body, pkceChallenge(verifier)))];
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined;
  const { user, end } = JSON.parse(Buffer.from(body, "base64url").toString()) as { user: User; end: number };
  return Date.now() < end ? user : undefined;
}
