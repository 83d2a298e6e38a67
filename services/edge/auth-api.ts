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
import { letWorkersWrite } from "./haproxy/worker-access";
import type { Settings } from "./settings";

/** The most entries that fit in the edge's memory alongside its routes. */
const maxEntries = 10_000;

/**
 * Serves the auth and audit API (OIDC logins and audit log queries) to the ingress proxy. Only the proxy can reach the
 * socket, so its access header can be trusted.
 */
export async function serveAuthApi(
  settings: AuthApiSettings,
  { routesDir, masterSocket }: Settings,
  log: Logger,
): Promise<AuditCopies> {
  const files = await AuditFiles.open(join(routesDir, auditFolder));
  const copies = new AuditCopies(files, settings, log);
  const router = new Router({
    onUnexpectedError: (error, { path }) => log.error({ error: (error as Error).message, path }, "request failed"),
  }).on("GET", auditPath, async ({ request, query }) => {
    const access = request.headers[accessHeader];
    if (access !== "write") throw new HttpError(access === "read" ? 403 : 401, "The audit log is for admins.");
    const count = Number(query.get("lines"));
    if (!(count >= 1 && count <= maxEntries)) throw new HttpError(400, `lines must be 1 to ${maxEntries}`);
    await copies.catchUp();
    return json(await lastEntries(files, count, query.get("match") ?? ""));
  });
  // Loaded lazily, because most edges never need the OIDC library.
  if (settings.oidc) (await import("./login/routes")).addLoginRoutes(router, settings.oidc, log);

  const socket = join(dirname(masterSocket), authApiSocket);
  await rm(socket, { force: true });
  // Let the proxy close connections, so that none of its requests races a close.
  await once(createServer({ keepAliveTimeout: 0 }, router.handle).listen(socket).unref(), "listening");
  await letWorkersWrite(socket);
  // Workers must be able to traverse these directories, whatever umask created them.
  for (const folder of [routesDir, dirname(socket)]) await chmod(folder, 0o755);
  return copies;
}
