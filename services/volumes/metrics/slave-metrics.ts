import { setTimeout as delay } from "node:timers/promises";
import { gauge, type Metric } from "@drover/lib/http/metrics";
import type { SharedVolumeState } from "@drover/lib/volume-report";
import { type Usage, UsageTotals } from "./usage";

export interface SlaveSources {
  attachedCount: () => number;
  sharedVolume: () => Promise<SharedVolumeState | undefined>;
  containers: () => Promise<Usage[]>;
  processes: () => Promise<Usage[]>;
}

/** Every core machine scrapes every slave, so scrapes that are this close together share one measurement. */
const sharedMs = 3_000;

/** Prometheus waits 10 s. A failed scrape would report the volume driver as down. */
const timeoutMs = 8_000;

const scrapeIntervalMs = 15_000;

const gb = 1024 ** 3;

/**
 * `GET /metrics`. It includes tasks' usage, because the volume driver already sees the slave's Docker and processes.
 * @param usageTimeoutMs how long a measurement of the usage may take. One that outlasts its scrape serves the next ones.
 */
export function slaveMetrics(sources: SlaveSources, usageTimeoutMs = 0): () => Promise<Metric[]> {
  const totals = new UsageTotals();
  const usage = shared(async () => {
    // Waits for both, so that a stuck scan of the processes is never started twice.
    const [containers, processes] = await Promise.allSettled([sources.containers(), sources.processes()]);
    if (containers.status === "rejected" || processes.status === "rejected") return undefined;
    return totals.update([...containers.value, ...processes.value]);
  }, usageTimeoutMs + scrapeIntervalMs);
  const sharedVolume = shared(sources.sharedVolume);
  return async () => {
    const [tasks, volume] = await Promise.all([usage(), sharedVolume()]);
    return [
      gauge("drover_block_volumes_attached", "Block volumes that are attached here.", sources.attachedCount()),
      gauge("drover_shared_volume_size_bytes", "Size of the shared volume.", volume && volume.sizeGb * gb),
      gauge("drover_shared_volume_used_bytes", "Used space of the shared volume.", volume && volume.usedGb * gb),
      gauge("drover_shared_volume_replicas", "Configured replicas.", volume?.copies),
      gauge("drover_shared_volume_reachable_replicas", "Replicas that this slave reaches.", volume?.reached),
      gauge("drover_task_usage_up", "Whether the tasks' usage could be measured.", tasks !== undefined),
      ...(tasks ?? []),
    ];
  };
}

/**
 * Shares a running or recent result among callers.
 * @param maxAgeMs after the timeout, a caller gets the last finished result if it is at most this old, or else undefined
 */
function shared<T>(measure: () => Promise<T>, maxAgeMs = 0): () => Promise<T | undefined> {
  let result: Promise<T | undefined> | undefined;
  let last: { value: T; at: number } | undefined;
  const orLast = (value: T | undefined) => value ?? (last && Date.now() - last.at < maxAgeMs ? last.value : undefined);
  return () => {
    if (result) return result.then(orLast);
    const measured = measure().then((value) => {
      last = { value, at: Date.now() };
      return value;
    });
    const forget = () => setTimeout(() => (result = undefined), sharedMs).unref();
    measured.then(forget, forget);
    result = Promise.race([measured, delay(timeoutMs, undefined, { ref: false })]);
    return result.then(orLast);
  };
}
