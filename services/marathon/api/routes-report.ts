import { json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { MarathonClient } from "@drover/lib/marathon/client";
import { MarathonError } from "@drover/lib/marathon/error";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { RouteReport } from "@drover/lib/marathon/routes";
import type { Settings } from "../settings";

/** For each route controller. Three of them fit into a client's timeout of 10 s. */
const timeoutMs = 3_000;

/** Queries the route controllers. Undefined if there are none. @throws ApiError 424 if none responds */
export type ReadRouteReport = () => Promise<RouteReport | undefined>;

export function routeReportReader({ edge_urls: urls, edge_credentials: logins }: Settings): ReadRouteReport {
  // The client is used for its failover between instances. There are two passwords during a rotation.
  const clients = urls
    ? (logins ?? [undefined]).map((credentials) => new MarathonClient({ urls, credentials, timeoutMs }))
    : [];
  return () => readReport(clients);
}

/**
 * Adds `GET /v2/routes`: where each app and pod is served. The route controllers know that, but Marathon's API is the
 * only one that all clients can reach.
 */
export function addRoutesReport(router: Router, settings: Settings): void {
  const read = routeReportReader(settings);
  router.on("GET", "/v2/routes", async () => {
    const report = await read();
    if (report === undefined) throw new ApiError(404, "no route controller reports its routes");
    return json(report);
  });
}

async function readReport([client, ...others]: readonly MarathonClient[]): Promise<RouteReport | undefined> {
  try {
    return await client?.tryGet<RouteReport>("/routes");
  } catch (error) {
    if (error instanceof MarathonError && error.status === 401 && others.length > 0) return readReport(others);
    // Not a 5xx, which clients take for an election and retry.
    const cause = error instanceof MarathonError ? `returned ${error.status}` : "do not respond";
    throw new ApiError(424, `the route controllers ${cause}; see: drover status`);
  }
}
