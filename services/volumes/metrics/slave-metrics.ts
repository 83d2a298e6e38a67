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

const gb = 1024 ** 3;

/** `GET /metrics`. It includes tasks' usage, because the volume driver already sees the slave's Docker and processes. */
export function slaveMetrics(sources: SlaveSources): () => Promise<Metric[]> {
  const totals = new UsageTotals();
  const usage = shared(async () => {
    // Waits for both, so that a stuck scan of the processes is never started twice.
    const [containers, processes] = await Promise.allSettled([sources.containers(), sources.processes()]);
    if (containers.status === "rejected" || processes.status === "rejected") return undefined;
    return totals.update([...containers.value, ...processes.value]);
  });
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

/** Shares a running or recent result among callers. A caller gets undefined after the timeout. */
function shared<T>(measure: () => Promise<T>): () => Promise<T | undefined> {
  let result: Promise<T | undefined> | undefined;
  return () => {
    if (result) return result;
    const measured = measure();
    const forget = () => setTimeout(() => (result = undefined), sharedMs).unref();
    measured.then(forget, forget);
    result = Promise.race([measured, delay(timeoutMs, undefined, { ref: false })]);
    return result;
  };
}
