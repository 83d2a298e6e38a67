import type { ServiceClient } from "../service-client";
import type { Alert } from "./types";

/** An entry of Alertmanager's `GET /api/v2/alerts`. */
export interface AlertmanagerAlert {
  labels: Record<string, string>;
  annotations: Record<string, string>;
  startsAt: string;
  status: { state: "unprocessed" | "active" | "suppressed" };
}

/** The firing alerts, most urgent first. */
export async function readAlerts(alertmanager: ServiceClient): Promise<Alert[]> {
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
