import { promtool } from "@drover/lib/test/promtool";
import { expect, it } from "vitest";
import { appCharts, type ChartQueries, clusterCharts, machineCharts } from "./queries";

/** Values in promtool's notation, one every 15 s. */
const input = {
  'drover_task_cpu_seconds_total{job="volumes",machine="slave-000",app="/shop/web"}': "0+15x8",
  'drover_task_cpu_seconds_total{job="volumes",machine="slave-001",app="/shop/web"}': "0+30x8",
  'drover_task_cpu_seconds_total{job="volumes",machine="slave-001",app="/mail"}': "0+60x8",
  'drover_task_cpu_seconds_total{job="apps",machine="slave-001",app="/shop/web"}': "0+999x8",
  'haproxy_backend_http_responses_total{job="haproxy",proxy="http_shop_web_0",code="2xx"}': "0+30x8",
  'haproxy_backend_http_responses_total{job="haproxy",proxy="http_shop_web_0",code="5xx"}': "0+15x8",
  'haproxy_backend_http_responses_total{job="haproxy",proxy="http_shop_web_2_0",code="2xx"}': "0+15x8",
};

const queriesOf = (charts: ChartQueries[]) =>
  charts.flatMap(({ series }) => (typeof series === "string" ? [series] : Object.values(series)));

it("Prometheus accepts every chart's query, and selects only the app or machine that was named", async () => {
  const odd = 'a"} or {x="\\ (\n';
  const [cpu, , , , , , , requests, errors] = queriesOf(appCharts("/shop/web", "60s"));
  const [clusterCpu, ...cluster] = queriesOf(clusterCharts("60s"));
  const withoutData = [
    ...cluster.filter((query) => !query.includes("haproxy")),
    ...queriesOf([...appCharts(`/${odd}`, "60s"), ...machineCharts(odd, "60s")]),
  ];
  const sample = (value: number, labels = "{}") => [{ labels, value }];
  const expected = [
    ...withoutData.map((query) => [query, []]),
    [clusterCpu, sample(7)],
    [cpu, sample(3)],
    [requests, sample(3)],
    [errors, sample(1)],
    [queriesOf(machineCharts("slave-000", "60s")).at(-2), sample(1, '{app="/shop/web"}')],
  ];
  const tests = [
    {
      interval: "15s",
      input_series: Object.entries(input).map(([series, values]) => ({ series, values })),
      promql_expr_test: expected.map(([expr, exp_samples]) => ({ expr, eval_time: "2m", exp_samples })),
    },
  ];
  expect(await promtool(["test", "rules", "/dev/stdin"], JSON.stringify({ tests }))).toContain("SUCCESS");
});
