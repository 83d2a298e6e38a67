import { resourcePath } from "@drover/lib/marathon/client";
import type { MarathonError } from "@drover/lib/marathon/error";
import { sharedVolume } from "@drover/lib/shared-volume";
import { execOn } from "@drover/lib/ssh/connection";
import { sudoScript } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { removeAndWait } from "../../operations/workloads/deployer";
import { machineAccess } from "../backup/access";
import type { RunningCluster } from "../cluster/cluster";
import { slaveLogins } from "../cluster/slave";
import { sshTarget } from "../cluster/ssh-targets";
import { allJobs } from "../jobs/jobs";
import { BlockStorage } from "../volumes/block-storage";
import { groupedAppId, testName } from "./test-app";

const timeoutMs = 120_000;

/** Removes the test's shared folder, and lists its block volumes. */
const script = `rm -rf ${sharedVolume.mountPoint}/${testName}
docker volume ls --quiet --filter name=${testName}`;

/** Removes everything that this run, or a killed one, has created. */
export async function cleanUp(cluster: RunningCluster): Promise<void> {
  for (const id of [`/${testName}`, groupedAppId]) await removeAndWait(cluster, id);
  await cluster.marathon
    .text("DELETE", resourcePath("groups", testName), { query: { force: "true" } })
    .catch((error: MarathonError) => {
      if (error.status !== 404) throw error;
    });
  if ((await allJobs(cluster)).some(({ name }) => name === testName)) {
    await cluster.request("chronos", `/v1/scheduler/job/${testName}`, { method: "DELETE" });
  }
  const [slave] = await slaveLogins(cluster);
  if (!slave) return;
  const target = sshTarget(cluster.name, cluster.outputs, slave);
  const volumes = await execOn(target, sudoScript(script, ""), machineTimeout(timeoutMs));
  const storage = new BlockStorage(machineAccess(cluster.name, cluster.outputs));
  for (const volume of volumes.split("\n")) if (volume.startsWith(testName)) await storage.remove(volume);
}
