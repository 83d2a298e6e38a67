import { HttpError, json, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { ServiceClient } from "../service-client";
import type { Settings } from "../settings";
import { readAlerts } from "./alerts";
import { readCharts } from "./charts";
import { appCharts, type ChartQueries, clusterCharts, machineCharts } from "./queries";
import { type AlertsResponse, type ChartsResponse, type Range, ranges } from "./types";

/** Adds alerts and charts. Browsers choose a chart and a range, but cannot send queries of their own. */
export function addMonitoringRoutes(router: Router, { prometheus_urls, alertmanager_urls }: Settings): void {
  const prometheus = prometheus_urls && new ServiceClient("Prometheus", prometheus_urls);
  const alertmanager = alertmanager_urls && new ServiceClient("Alertmanager", alertmanager_urls);
  const charts = async ({ query }: Context, queriesFor: (window: string) => ChartQueries[]): Promise<Reply> => {
    const range = query.get("range") ?? "1h";
    if (!Object.hasOwn(ranges, range))
      throw new HttpError(400, `range must be one of ${Object.keys(ranges).join(", ")}`);
    if (!prometheus) return json({ state: "off", start: 0, step: 0, charts: [] } satisfies ChartsResponse);
    return json(await readCharts(prometheus, queriesFor, range as Range).catch(badGateway(prometheus)));
  };
  router
    .on("GET", "/api/alerts", async () => {
      const alerts = alertmanager && (await readAlerts(alertmanager).catch(badGateway(alertmanager)));
      return json({ state: alerts ? "ok" : "off", alerts: alerts ?? [] } satisfies AlertsResponse);
    })
    .on("GET", "/api/charts/cluster", (context) => charts(context, clusterCharts))
    .on("GET", "/api/charts/machine/:name", (context) =>
      charts(context, (window) => machineCharts(context.params.name ?? "", window)),
    )
    .on("GET", "/api/charts/app/*id", (context) =>
      charts(context, (window) => appCharts(`/${context.params.id}`, window)),
    );
}

/** A 401 from monitoring must not look like the user's own. */
function badGateway({ name }: ServiceClient): (error: Error) => never {
  return (error) => {
    const isUnavailable = error instanceof HttpError && error.status === 502;
    throw isUnavailable ? error : new HttpError(502, `${name} returned an error: ${error.message}`);
  };
}
