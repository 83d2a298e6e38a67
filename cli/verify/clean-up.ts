import { resourcePath } from "@drover/lib/marathon/client";
import type { MarathonError } from "@drover/lib/marathon/error";
import { sharedVolume } from "@drover/lib/shared-volume";
import { execOn } from "../../operations/ssh/connection";
import { shellCommand } from "../../operations/ssh/shell";
import { machineTimeout } from "../../operations/ssh/timeouts";
import { removeAndWait } from "../../operations/workloads/deployer";
import type { Cluster } from "../cluster/cluster";
import { slaveLogins } from "../cluster/slave";
import { sshTarget } from "../cluster/ssh-targets";
import { allJobs } from "../jobs/jobs";
import { groupedAppId, testName } from "./test-app";

/** A cloud may take half a minute to detach a volume. */
const volumesTimeoutMs = 120_000;

/** Any slave can remove an unused volume, but containers of finished tasks still reference it. */
const removeVolumes = `for volume in $(docker volume ls --quiet --filter name=${testName}); do
  docker ps --all --quiet --filter volume="$volume" | xargs --no-run-if-empty docker rm --force
  docker volume rm "$volume" || failed=yes
done
rm -rf ${sharedVolume.mountPoint}/${testName}
[ -z "$failed" ]`;

/** Removes everything that this run, or a killed one, has created. */
export async function cleanUp(cluster: Cluster): Promise<void> {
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
  await execOn(target, shellCommand(["sudo", "sh", "-c", removeVolumes]), machineTimeout(volumesTimeoutMs));
}
