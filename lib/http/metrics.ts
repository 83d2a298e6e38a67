import type { Registry } from "prom-client";
import type { Handler } from "./router";

/** One series of a metric. */
export type Sample = readonly [labels: Readonly<Record<string, string>>, value: number | boolean];

/** A metric's current state. An undefined value omits the metric. */
export interface Metric {
  type: "gauge" | "counter";
  name: string;
  help: string;
  value: number | boolean | readonly Sample[] | undefined;
}

export function gauge(name: string, help: string, value: Metric["value"]): Metric {
  return { type: "gauge", name, help, value };
}

export function counter(name: string, help: string, value: Metric["value"]): Metric {
  return { type: "counter", name, help, value };
}

/**
 * Serves metrics in Prometheus' text format. Each scrape builds them from the service's current state, so the series of a
 * deleted app or job cannot linger.
 * @param options.withProcess whether to add this process's CPU, memory and file descriptors. Default: true.
 */
export function metricsHandler(collect: () => Metric[] | Promise<Metric[]>, { withProcess = true } = {}): Handler {
  return async () => {
    // Loaded on the first scrape, so that a cluster without monitoring does not pay for it.
    const client = await import("prom-client");
    const registry = new client.Registry();
    for (const { type, name, help, value } of await collect()) {
      if (value === undefined) continue;
      const samples: readonly Sample[] = typeof value === "object" ? value : [[{}, value]];
      if (samples.length === 0) continue;
      const options = { name, help, labelNames: Object.keys(samples[0]?.[0] ?? {}), registers: [registry] };
      const metric = type === "gauge" ? new client.Gauge(options) : new client.Counter(options);
      for (const [labels, amount] of samples) metric.inc({ ...labels }, Number(amount));
    }
    const all = withProcess ? client.Registry.merge([registry, processMetrics(client)]) : registry;
    return { status: 200, headers: { "Content-Type": all.contentType }, body: await all.metrics() };
  };
}

let processRegistry: Registry | undefined;

/**
 * The default metrics that are served. Of the others, promtool rejects three gauges whose names end in `_total`, and the
 * event loop's percentiles need a timer that wakes an idle service 100 times a second.
 */
const servedDefaults = /^process_|^nodejs_(heap_size_|eventloop_lag_seconds|version_info)/;

function processMetrics(client: typeof import("prom-client")): Registry {
  if (processRegistry) return processRegistry;
  const register = new client.Registry();
  client.collectDefaultMetrics({ register, eventLoopMonitoringPrecision: 60_000 });
  for (const { name } of register.getMetricsAsArray())
    if (!servedDefaults.test(name)) register.removeSingleMetric(name);
  processRegistry = register;
  return register;
}
