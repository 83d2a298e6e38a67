import { createHmac, timingSafeEqual } from "node:crypto";
import { pkceChallenge, sessionCookie, sessionToken, type User } from "@drover/lib/access";
import { type AuthApiSettings, oidcPath, proofHeader } from "@drover/lib/auth-api";
import { empty, HttpError, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { Provider } from "./provider";
import { userOf } from "./user";

const lifetimeMs = 60_000;

const signed = (key: string, body: string, challenge: string) =>
  `${body}.${createHmac("sha256", key).update(`code ${body} ${challenge}`).digest("base64url")}`;

/** The `__Host-` prefix stops other hosts, such as apps under the domain, from setting or reading the cookie. */
const attemptCookie = "__Host-drover-login";
const attemptSeconds = 600;

const noStore = { "Cache-Control": "no-store" };
const redirect = (to: URL | string, ...cookies: string[]) =>
  empty(303, { Location: String(to), "Set-Cookie": cookies, ...noStore });
const attemptCookieHeader = (value: string, seconds: number) =>
  `${attemptCookie}=${value}; Path=/; Max-Age=${seconds}; Secure; HttpOnly; SameSite=Lax`;

/** The requested page if it belongs to the cluster, and otherwise the cluster's home page. */
function returnUrl(wanted: string, home: URL): URL {
  const url = URL.canParse(wanted) ? new URL(wanted) : home;
  return url.protocol === home.protocol && `.${url.host}`.endsWith(`.${home.host}`) ? url : home;
}

/**
 * The OIDC login routes. They create the same session as a password login. Edges keep no state, so each step may reach
 * a different one. `start` takes either `to`, a page, or the `port` and `challenge` of a CLI on the browser's host.
 */
export function addLoginRoutes(router: Router, settings: NonNullable<AuthApiSettings["oidc"]>, log: Logger): void {
  const { sessionKey, issuer, roleClaim } = settings;
  const home = new URL(settings.frontDoor);
  const provider = new Provider(settings, `${home.origin}${oidcPath}/callback`);
  const failed = (status: number) => (error: Error & { error?: string }) => {
    const reason = error.error ?? (error.cause instanceof Error ? error.cause : error).message;
    log.warn({ issuer, reason }, "login failed");
    throw new HttpError(status, `The login at ${issuer} failed: ${reason}\n`);
  };

  router
    .on("GET", oidcPath, () => empty(204))
    .on("GET", `${oidcPath}/start`, async ({ request, path, query }) => {
      if (request.headers.host !== home.host) return redirect(`${home.origin}${path}?${query}`);
      const { url, attempt } = await provider.begin().catch(failed(502));
      return redirect(
        url,
        attemptCookieHeader(String(new URLSearchParams({ ...Object.fromEntries(query), ...attempt })), attemptSeconds),
      );
    })
    .on("GET", `${oidcPath}/callback`, async ({ request, query }) => {
      const stored = new RegExp(`(?:^|; )${attemptCookie}=([^;]*)`).exec(request.headers.cookie ?? "")?.[1];
      const { state, nonce, verifier, to = "", port = "", challenge } = Object.fromEntries(new URLSearchParams(stored));
      if (!state || !nonce || !verifier) {
        throw new HttpError(400, "This browser has no login in progress, or the login has expired. Log in again.\n");
      }
      const claims = await provider.finish(query, { state, nonce, verifier }).catch(failed(401));
      const { name, access } = userOf(claims, settings);
      log.info({ user: name, access }, access ? "logged in" : "a user has no role");
      if (!access) {
        throw new HttpError(
          403,
          `${name} has no role: the claim "${roleClaim}" matches no admins or readers in drover:oidc.\n`,
        );
      }
      const user = { name, access };
      return challenge && /^\d{1,5}$/.test(port)
        ? redirect(
            `http://127.0.0.1:${port}/?code=${commandCode(sessionKey, user, challenge)}`,
            attemptCookieHeader("", 0),
          )
        : redirect(
            returnUrl(to, home),
            attemptCookieHeader("", 0),
            sessionCookie(home.hostname, sessionToken(sessionKey, user)),
          );
    })
    .on("GET", `${oidcPath}/token`, ({ request }) => {
      const [code = "", verifier = ""] = String(request.headers[proofHeader]).split(" ");
      const user = userOfCode(sessionKey, code, verifier);
      if (!user) throw new HttpError(401, "This code has expired or belongs to another login.\n");
      return json({ ...user, token: sessionToken(sessionKey, user) }, 200, noStore);
    });
}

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
function userOfCode(key: string, code: string, verifier: string): User | undefined {
  const [body = ""] = code.split(".");
  const [given, expected] = [Buffer.from(code), Buffer.from(signed(key, body, pkceChallenge(verifier)))];
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined;
  const { user, end } = JSON.parse(Buffer.from(body, "base64url").toString()) as { user: User; end: number };
  return Date.now() < end ? user : undefined;
}
