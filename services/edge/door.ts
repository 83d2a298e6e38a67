import { once } from "node:events";
import { chmod, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { dirname, join } from "node:path";
import { accessHeader } from "@drover/lib/access";
import { type AuthApiSettings, auditFolder, auditPath, authApiSocket } from "@drover/lib/auth-api";
import { HttpError, json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { AuditFiles } from "./audit/audit-files";
import { AuditCopies } from "./audit/copies";
import { lastEntries } from "./audit/entries";
import { letWorkersWrite } from "./haproxy/for-workers";
import type { Settings } from "./settings";

/** So many entries fit into the edge's memory beside its routes. */
const mostEntries = 10_000;

/**
 * Serves the front proxy what it cannot do itself: the audit log, and logins at a provider. Only the proxy can reach the
 * socket, so that what it says of a user is true.
 */
export async function serveDoor(
  door: AuthApiSettings,
  { routesDir, masterSocket }: Settings,
  log: Logger,
): Promise<AuditCopies> {
  const files = await AuditFiles.open(join(routesDir, auditFolder));
  const copies = new AuditCopies(files, door, log);
  const router = new Router({
    onUnexpectedError: (error, { path }) => log.error({ error: (error as Error).message, path }, "request failed"),
  }).on("GET", auditPath, async ({ request, query }) => {
    const access = request.headers[accessHeader];
    if (access !== "write") throw new HttpError(access === "read" ? 403 : 401, "The audit log is for admins.");
    const count = Number(query.get("lines"));
    if (!(count >= 1 && count <= mostEntries)) throw new HttpError(400, `lines must be 1 to ${mostEntries}`);
    await copies.catchUp();
    return json(await lastEntries(files, count, query.get("match") ?? ""));
  });
  // Most edges never need the library.
  if (door.oidc) (await import("./login/routes")).addLoginRoutes(router, door.oidc, log);

  const socket = join(dirname(masterSocket), authApiSocket);
  await rm(socket, { force: true });
  // The proxy closes connections first, so that none of its requests meets a close.
  await once(createServer({ keepAliveTimeout: 0 }, router.handle).listen(socket).unref(), "listening");
  await letWorkersWrite(socket);
  // Workers pass through these, whatever umask the machine has made them with.
  for (const folder of [routesDir, dirname(socket)]) await chmod(folder, 0o755);
  return copies;
}
