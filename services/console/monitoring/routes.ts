import { HttpError, json, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { ServiceClient } from "../service-client";
import type { Settings } from "../settings";
import { readCharts } from "./charts";
import { appCharts, type ChartQueries, clusterCharts, machineCharts } from "./queries";
import { type Alert, type AlertsResponse, type ChartsResponse, type Range, ranges } from "./types";

/** An entry of Alertmanager's `GET /api/v2/alerts`. */
export interface AlertmanagerAlert {
  labels: Record<string, string>;
  annotations: Record<string, string>;
  startsAt: string;
  status: { state: "unprocessed" | "active" | "suppressed" };
}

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

/** The firing alerts, most urgent first. */
async function readAlerts(alertmanager: ServiceClient): Promise<Alert[]> {
  const alerts = (await alertmanager.json<AlertmanagerAlert[]>("/api/v2/alerts")).map(toAlert);
  const rank = ({ silenced, severity }: Alert) => (silenced ? 2 : severity === "critical" ? 0 : 1);
  return alerts.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name) || a.summary.localeCompare(b.summary));
}

function toAlert({ labels, annotations, startsAt, status }: AlertmanagerAlert): Alert {
  const { alertname: name = "Alert", severity = "warning" } = labels;
  const { summary = name, description = "", runbook_url: url = "" } = annotations;
  // Any client of Alertmanager can post annotations, and a `javascript:` link would run in the console.
  const runbookUrl = /^https?:\/\//i.test(url) ? url : undefined;
  const silenced = status.state === "suppressed";
  return { name, severity, summary, description, since: startsAt, runbookUrl, labels, silenced };
}
