import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { expect, it, onTestFinished } from "vitest";
import { readSettings } from "../settings";
import { MockCluster } from "../test/mock-cluster";
import { firingAlert, type MockMonitoring } from "../test/mock-monitoring";
import { addMonitoringRoutes } from "./routes";
import type { AlertsResponse, ChartsResponse } from "./types";

async function start(monitoring?: MockMonitoring): Promise<(path: string) => Promise<Response>> {
  const cluster = await MockCluster.start();
  onTestFinished(() => cluster.stop());
  cluster.monitoring = monitoring;
  const router = new Router();
  addMonitoringRoutes(router, readSettings({ ...cluster.settings, CONSOLE_LISTEN: "127.0.0.1:8092" }));
  const server = await listen(router.handle, 0, "127.0.0.1");
  onTestFinished(() => server.close(0));
  return (path) => fetch(`http://127.0.0.1:${server.port}/api/${path}`);
}

it("distinguishes disabled from unavailable monitoring", async () => {
  const [off, down] = [await start(), await start({ alerts: [], isDown: true })];
  for (const path of ["alerts", "charts/cluster"]) {
    expect(await (await off(path)).json()).toMatchObject({ state: "off" });
    const response = await down(path);
    expect([response.status, await response.text()]).toEqual([502, expect.stringContaining("is unavailable")]);
  }
});

it("lists critical alerts first and silenced ones last, and links only to web pages", async () => {
  const get = await start({
    alerts: [
      { ...firingAlert("A", "silenced", { severity: "critical" }), status: { state: "suppressed" } },
      { ...firingAlert("B", ""), annotations: { runbook_url: "javascript:void(0)" } },
      firingAlert("C", "urgent", { severity: "critical" }),
    ],
  });
  const { alerts } = (await (await get("alerts")).json()) as AlertsResponse;
  expect(alerts.map(({ summary, runbookUrl, silenced }) => [summary, runbookUrl, silenced])).toEqual([
    ["urgent", "https://cluster.example/runbook#c", false],
    ["B", undefined, false],
    ["silenced", "https://cluster.example/runbook#a", true],
  ]);
});

it("a chart keeps gaps in its data, and an unknown range is rejected", async () => {
  const get = await start({ alerts: [] });
  const { step, charts } = (await (await get("charts/machine/slave-000?range=24h")).json()) as ChartsResponse;
  const [disk] = charts.find(({ unit }) => unit === "percent")?.series ?? [];
  expect([step, disk?.name, disk?.values.length]).toEqual([720, "/", 121]);
  expect(disk?.values.slice(39, 46)).toEqual([40, null, null, null, null, null, 40]);
  expect(charts.at(-1)?.series.map(({ name }) => name)).toEqual(["reindex (job)", "shop/web"]);
  const response = await get("charts/cluster?range=constructor");
  expect([response.status, await response.text()]).toEqual([400, "range must be one of 1h, 6h, 24h, 7d"]);
});
