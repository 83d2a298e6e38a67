import { json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { AlertmanagerAlert } from "../monitoring/routes";

export interface MockMonitoring {
  alerts: AlertmanagerAlert[];
  /** Both services then return 503. */
  isDown?: boolean;
}

/** An alert that has fired for ten minutes. */
export function firingAlert(
  alertname: string,
  summary: string,
  labels: Record<string, string> = {},
): AlertmanagerAlert {
  return {
    labels: { alertname, severity: "warning", ...labels },
    annotations: { summary, runbook_url: `https://cluster.example/runbook#${alertname.toLowerCase()}` },
    startsAt: new Date(Date.now() - 600_000).toISOString(),
    status: { state: "active" },
  };
}

/** A plausible level for a query, and whether it fluctuates. */
function levelOf(query: string): [level: number, isMeasured: boolean] {
  if (query.includes("filesystem")) return [40, false];
  if (query.includes("haproxy")) return [query.includes("5xx") ? 0.5 : 40, true];
  const scale = /bytes/.test(query) ? 2 ** 28 : 1;
  if (/drover_task_|MemAvailable|^sum\(rate/.test(query)) return [scale, true];
  return [query.includes("unhealthy") ? 0 : /allocated|requested/.test(query) ? 2 * scale : 3 * scale, false];
}

/** Adds the APIs of Alertmanager and Prometheus. Every series lacks its samples 40 to 44. */
export function addMonitoring(router: Router, current: () => MockMonitoring | undefined): Router {
  const status = () => (current()?.isDown ? 503 : 200);
  return router
    .on("GET", "/api/v2/alerts", () => json(current()?.alerts ?? [], status()))
    .on("GET", "/api/v1/query_range", ({ query: parameters }) => {
      const query = parameters.get("query") ?? "";
      const [start = 0, end = 0, step = 1] = ["start", "end", "step"].map((name) => Number(parameters.get(name)));
      const [level, isMeasured] = levelOf(query);
      const byApp = query.startsWith("topk") ? [{ app: "/shop/web" }, { job_name: "reindex" }] : [{}];
      const result = (query.includes("mountpoint") ? [{ mountpoint: "/" }] : byApp).map((metric, number) => ({
        metric,
        values: Array.from({ length: (end - start) / step + 1 }, (_, index) => {
          const wave = isMeasured ? 1 + Math.sin(index / 9) / 4 + Math.sin(index) / 20 : 1;
          return [start + index * step, String((level * wave) / (number + 1))];
        }).toSpliced(40, 5),
      }));
      return json({ status: "success", data: { resultType: "matrix", result } }, status());
    });
}
