import { get } from "@drover/lib/http/tunnel";
import { readUsage, type SlaveUsage, type UsageSource } from "@drover/lib/mesos/usage";
import { mesosAgentPort } from "@drover/lib/ports";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { ClusterApi } from "./api";

/** The usage of a cluster's tasks. Agents are reached through SSH. @param timeoutMs for each request to an agent */
export function clusterUsage(
  cluster: ClusterApi,
  intervalMs: number,
  timeoutMs = machineTimeout(10_000),
): Promise<SlaveUsage[]> {
  const source: UsageSource = {
    master: (path) => cluster.request("mesos", path),
    async agent({ hostname }, path) {
      const { status, body } = await get(cluster.link.dial, hostname, mesosAgentPort, path, timeoutMs);
      if (status !== 200) throw new Error(`its agent returned ${status} for ${path}`);
      return JSON.parse(body);
    },
  };
  return readUsage(source, { intervalMs });
}
