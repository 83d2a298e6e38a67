import { listPage } from "@drover/lib/framework/list-page";
import { empty, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { Leader } from "../leader/leader";
import type { Settings } from "../settings";
import { streamEvents } from "./event-stream";
import { infoView } from "./info-view";

export const uiPage = listPage({
  service: "Marathon",
  items: "applications",
  path: "/v2/apps",
  field: "apps",
  columns: [
    { heading: "ID", value: "item.id" },
    { heading: "Memory (MB)", value: "item.mem", isNumber: true },
    { heading: "CPUs", value: "item.cpus", isNumber: true },
    { heading: "Running", value: 'item.tasksRunning + " of " + item.instances', isNumber: true },
    { heading: "Staged", value: "item.tasksStaged", isNumber: true },
    { heading: "Healthy", value: "item.tasksHealthy", isNumber: true },
    { heading: "Unhealthy", value: "item.tasksUnhealthy", isNumber: true },
    { heading: "Deployments", value: 'item.deployments.length > 0 ? "deploying" : ""' },
  ],
});

export interface SystemRoutesOptions {
  leaderOf: () => Leader;
  settings: Settings;
  /** `host:port` of this instance. Only the leader serves these routes. */
  address: string;
  /** Gives up leadership and exits. */
  abdicate: () => void;
}

/** The routes that describe or control Marathon itself. */
export function addSystemRoutes(router: Router, options: SystemRoutesOptions): void {
  const { leaderOf, settings, address, abdicate } = options;
  router
    .on("GET", "/", () => empty(302, { Location: "/ui/" }))
    .on("GET", "/ui", () => empty(302, { Location: "/ui/" }))
    .on("GET", "/ui/", () => ({ status: 200, headers: { "Content-Type": "text/html; charset=utf-8" }, body: uiPage }))
    .on("GET", "/v2/info", () => {
      const { id: frameworkId, masterUrl } = leaderOf().framework;
      return json(infoView(settings, { leader: address, masterUrl, ...(frameworkId ? { frameworkId } : {}) }));
    })
    .on("GET", "/v2/leader", () => json({ leader: address }))
    .on("DELETE", "/v2/leader", ({ query }) => {
      const unsupported = ["backup", "restore"].find((name) => query.has(name));
      if (unsupported)
        throw new ApiError(422, `${unsupported} is not supported by this Marathon: copy the ZooKeeper data`);
      abdicate();
      return json({ message: "Leadership abdicated" });
    })
    .on("GET", "/v2/events", (context) => {
      streamEvents(context, leaderOf().events, settings.event_stream_max_outstanding_messages);
      return undefined;
    })
    .on("GET", "/v2/plugins", () => json({ plugins: [] }))
    .on("*", "/v2/eventSubscriptions", () => {
      throw new ApiError(404, "event callbacks were removed in Marathon 1.5: use the event stream at /v2/events");
    });
}
