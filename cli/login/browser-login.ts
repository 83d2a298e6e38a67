import { randomBytes } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { pkceChallenge, type User } from "@drover/lib/access";
import { oidcPath, proofHeader } from "@drover/lib/auth-api";
import { text } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { type ConnectionOptions, exchange } from "@drover/lib/marathon/connection";

const timeoutMinutes = 5;
const timeoutMs = 10_000;

/**
 * Logs in through a browser on this host, which delivers an authorization code to a loopback port.
 * @param show receives the URL to open, which is not secret
 */
export async function logInByBrowser(
  publicUrl: string,
  connection: ConnectionOptions,
  show: (address: string) => void,
): Promise<User & { token: string }> {
  const get = (path: string, headers = {}) =>
    exchange(new URL(oidcPath + path, publicUrl), { ...connection, headers }, { method: "GET", timeoutMs });
  const { status } = await get("").catch(({ message }: Error) => {
    throw new Error(
      `cannot reach ${publicUrl}: ${message}\nPass --ca for its CA certificate, or --address for its IP address.`,
    );
  });
  if (status !== 204) throw new Error(`${publicUrl} offers no single sign-on (HTTP ${status}). Configure drover:oidc.`);

  const verifier = randomBytes(32).toString("base64url");
  const events = new EventEmitter();
  const router = new Router().on("GET", "/", async ({ query }) => {
    const response = await get("/token", { [proofHeader]: `${query.get("code")} ${verifier}` });
    if (response.status !== 200) return text(response.body, response.status);
    events.emit("session", JSON.parse(response.body));
    return text("You are logged in. You can close this page.\n");
  });
  const server = await listen(router.handle, 0, "127.0.0.1");
  try {
    show(`${publicUrl}${oidcPath}/start?port=${server.port}&challenge=${pkceChallenge(verifier)}`);
    const [session] = await once(events, "session", { signal: AbortSignal.timeout(timeoutMinutes * 60_000) }).catch(
      () => {
        throw new Error(`the login timed out after ${timeoutMinutes} minutes`);
      },
    );
    return session;
  } finally {
    await server.close();
  }
}
