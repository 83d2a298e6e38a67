import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { type Credentials, formatCredentials } from "../credentials";

/** Whether the request carries accepted credentials. @param accepted undefined disables authentication */
export function isAuthenticated(request: IncomingMessage, accepted: readonly Credentials[] | undefined): boolean {
  if (accepted === undefined) return true;
  const given = /^basic ([A-Za-z0-9+/=]+)$/i.exec(request.headers.authorization ?? "")?.[1] ?? "";
  const pair = digest(Buffer.from(given, "base64").toString("utf8"));
  return accepted.some((each) => timingSafeEqual(pair, digest(formatCredentials(each))));
}

/** Responds with 401. */
export function sendUnauthorized(response: ServerResponse, realm: string): void {
  response
    .writeHead(401, { "Content-Type": "application/json", "WWW-Authenticate": `Basic realm="${realm}"` })
    .end(JSON.stringify({ message: "Invalid username or password." }));
}

/** Wraps a handler in basic authentication. @param openPath a path that needs none, for health checks */
export function withBasicAuth(
  handler: RequestListener,
  accepted: readonly Credentials[] | undefined,
  openPath?: string,
): RequestListener {
  return (request, response) => {
    if (request.url === openPath || isAuthenticated(request, accepted)) handler(request, response);
    else sendUnauthorized(response, "Drover");
  };
}

/** Hashing gives equal lengths, which the constant-time comparison requires. */
function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
