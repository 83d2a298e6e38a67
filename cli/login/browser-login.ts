import { randomBytes } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { pkceChallenge, type User } from "@drover/lib/access";
import { oidcPath, proofHeader } from "@drover/lib/auth-api";
import { text } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { type ConnectionOptions, exchange } from "@drover/lib/marathon/connection";

const limitMinutes = 5;
const timeoutMs = 10_000;

/**
 * Gets a session by a browser of this computer, which logs in at the cluster's provider and brings a code to a port here.
 * @param show is given the address that the browser has to open; it is no secret
 */
export async function logInByBrowser(
  frontDoor: string,
  way: ConnectionOptions,
  show: (address: string) => void,
): Promise<User & { token: string }> {
  const ask = (path: string, headers = {}) =>
    exchange(new URL(oidcPath + path, frontDoor), { ...way, headers }, { method: "GET", timeoutMs });
  const { status } = await ask("").catch(({ message }: Error) => {
    throw new Error(`${frontDoor} cannot be asked: ${message}\n--ca names its authority, --address where it is.`);
  });
  if (status !== 204) throw new Error(`${frontDoor} offers no login at a provider (${status}): it needs drover:oidc`);

  const verifier = randomBytes(32).toString("base64url");
  const news = new EventEmitter();
  const router = new Router().on("GET", "/", async ({ query }) => {
    const answer = await ask("/token", { [proofHeader]: `${query.get("code")} ${verifier}` });
    if (answer.status !== 200) return text(answer.body, answer.status);
    news.emit("session", JSON.parse(answer.body));
    return text("The command is logged in. This page can be closed.\n");
  });
  const server = await listen(router.handle, 0, "127.0.0.1");
  try {
    show(`${frontDoor}${oidcPath}/start?port=${server.port}&challenge=${pkceChallenge(verifier)}`);
    const [session] = await once(news, "session", { signal: AbortSignal.timeout(limitMinutes * 60_000) }).catch(() => {
      throw new Error(`nobody has logged in within ${limitMinutes} minutes`);
    });
    return session;
  } finally {
    await server.close();
  }
}
