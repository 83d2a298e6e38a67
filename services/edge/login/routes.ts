import { sessionCookie, sessionToken } from "@drover/lib/access";
import { type AuthApiSettings, oidcPath, proofHeader } from "@drover/lib/auth-api";
import { empty, HttpError, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { commandCode, userOfCode } from "./command-code";
import { Provider } from "./provider";
import { userOf } from "./user";

/** Browsers let no other host set or see a cookie of this prefix, so no app below the domain. */
const attemptCookie = "__Host-drover-login";
const attemptSeconds = 600;

const noStore = { "Cache-Control": "no-store" };
const redirect = (to: URL | string, ...cookies: string[]) =>
  empty(303, { Location: String(to), "Set-Cookie": cookies, ...noStore });
const keep = (value: string, seconds: number) =>
  `${attemptCookie}=${value}; Path=/; Max-Age=${seconds}; Secure; HttpOnly; SameSite=Lax`;

/** The page that somebody wanted, where it is one of the cluster's; else the start. */
function wayBack(wanted: string, door: URL): URL {
  const url = URL.canParse(wanted) ? new URL(wanted) : door;
  return url.protocol === door.protocol && `.${url.host}`.endsWith(`.${door.host}`) ? url : door;
}

/**
 * Logins at a provider, which end in the same session as a password does. No edge remembers anything, so each step may
 * come to another. `start` takes `to`, a page, or `port` and `challenge` of a command on the browser's computer.
 */
export function addLoginRoutes(router: Router, settings: NonNullable<AuthApiSettings["oidc"]>, log: Logger): void {
  const { sessionKey, issuer, roleClaim } = settings;
  const door = new URL(settings.frontDoor);
  const provider = new Provider(settings, `${door.origin}${oidcPath}/callback`);
  const failed = (status: number) => (error: Error & { error?: string }) => {
    const reason = error.error ?? (error.cause instanceof Error ? error.cause : error).message;
    log.warn({ issuer, reason }, "a login has failed");
    throw new HttpError(status, `The login at ${issuer} has failed: ${reason}\n`);
  };

  router
    .on("GET", oidcPath, () => empty(204))
    .on("GET", `${oidcPath}/start`, async ({ request, path, query }) => {
      if (request.headers.host !== door.host) return redirect(`${door.origin}${path}?${query}`);
      const { url, attempt } = await provider.begin().catch(failed(502));
      return redirect(
        url,
        keep(String(new URLSearchParams({ ...Object.fromEntries(query), ...attempt })), attemptSeconds),
      );
    })
    .on("GET", `${oidcPath}/callback`, async ({ request, query }) => {
      const kept = new RegExp(`(?:^|; )${attemptCookie}=([^;]*)`).exec(request.headers.cookie ?? "")?.[1];
      const { state, nonce, verifier, to = "", port = "", challenge } = Object.fromEntries(new URLSearchParams(kept));
      if (!state || !nonce || !verifier) {
        throw new HttpError(400, "This browser has begun no login, or too long ago. Begin again.\n");
      }
      const claims = await provider.finish(query, { state, nonce, verifier }).catch(failed(401));
      const { name, access } = userOf(claims, settings);
      log.info({ user: name, access }, access ? "logged in" : "a user has no role");
      if (!access) {
        throw new HttpError(
          403,
          `${name} has no role here: their claim "${roleClaim}" has nothing that drover:oidc names.\n`,
        );
      }
      const user = { name, access };
      return challenge && /^\d{1,5}$/.test(port)
        ? redirect(`http://127.0.0.1:${port}/?code=${commandCode(sessionKey, user, challenge)}`, keep("", 0))
        : redirect(wayBack(to, door), keep("", 0), sessionCookie(door.hostname, sessionToken(sessionKey, user)));
    })
    .on("GET", `${oidcPath}/token`, ({ request }) => {
      const [code = "", verifier = ""] = String(request.headers[proofHeader]).split(" ");
      const user = userOfCode(sessionKey, code, verifier);
      if (!user) throw new HttpError(401, "This code is of another login, or too old.\n");
      return json({ ...user, token: sessionToken(sessionKey, user) }, 200, noStore);
    });
}
