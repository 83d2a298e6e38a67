import type { Leader } from "../leader/leader";

/** `GET /metrics` in Dropwizard's format. The leader's metrics are omitted until it has loaded its state. */
export function metrics(leader: Leader | undefined): Record<string, unknown> {
  const { rss, heapUsed } = process.memoryUsage();
  const gauges: Record<string, number> = { "jvm.memory.total.used": rss, "jvm.memory.heap.used": heapUsed };
  const counters: Record<string, { count: number }> = {};
  const histograms: Record<string, unknown> = {};
  if (leader) {
    const records = leader.registry.all();
    const queued = records.filter(({ activity }) => activity.queued);
    const manager = "org.apache.mesos.chronos.scheduler.jobs.TaskManager";
    gauges[`${manager}.queueSize`] = queued.filter(({ job }) => !job.highPriority).length;
    gauges[`${manager}.highQueueSize`] = queued.filter(({ job }) => job.highPriority).length;
    for (const { name, successes, failures } of leader.statistics.counts()) {
      counters[`jobs.run.success.${name}`] = { count: successes };
      counters[`jobs.run.failure.${name}`] = { count: failures };
      histograms[`jobs.run.time.${name}`] = leader.statistics.histogram(name);
    }
  }
  return {
    version: "3.0.0",
    gauges: Object.fromEntries(Object.entries(gauges).map(([name, value]) => [name, { value }])),
    counters,
    histograms,
    meters: {},
    timers: {},
  };
}
