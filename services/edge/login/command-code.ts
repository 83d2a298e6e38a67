import { createHmac, timingSafeEqual } from "node:crypto";
import { pkceChallenge, type User } from "@drover/lib/access";

const lifeMs = 60_000;

const signed = (key: string, body: string, challenge: string) =>
  `${body}.${createHmac("sha256", key).update(`code ${body} ${challenge}`).digest("base64url")}`;

/**
 * What a browser takes to the command that has sent it. Any edge can check it, and it is worth nothing without the verifier,
 * which the command alone has.
 */
export function commandCode(key: string, user: User, challenge: string): string {
  return signed(key, Buffer.from(JSON.stringify({ user, end: Date.now() + lifeMs })).toString("base64url"), challenge);
}

/** Whom a code is for; undefined when it is forged, another command's, or too old. */
export function userOfCode(key: string, code: string, verifier: string): User | undefined {
  const [body = ""] = code.split(".");
  const [given, right] = [Buffer.from(code), Buffer.from(signed(key, body, pkceChallenge(verifier)))];
  if (given.length !== right.length || !timingSafeEqual(given, right)) return undefined;
  const { user, end } = JSON.parse(Buffer.from(body, "base64url").toString()) as { user: User; end: number };
  return Date.now() < end ? user : undefined;
}
