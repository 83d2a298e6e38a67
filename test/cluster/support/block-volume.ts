import { stack } from "./environment";
import type { LocalCluster } from "./local";
import { onMachine } from "./machine";
import { ensure, until } from "./until";

export async function isMounted(cluster: LocalCluster, hostname: string, volume: string): Promise<boolean> {
  return (await onMachine(stack, cluster.outputs, hostname, "cat /proc/mounts")).includes(`/volumes/${volume} `);
}

/** Waits until a deleted app's block volume is unmounted, then removes it. */
export async function removeVolume(cluster: LocalCluster, volume: string): Promise<void> {
  await until(`the volume ${volume} to be mounted nowhere`, 60, async () => {
    for (const hostname of cluster.slaves()) {
      ensure(!(await isMounted(cluster, hostname, volume)), `mounted on ${hostname}`);
    }
    return true;
  });
  const remove = `docker ps -aq --filter volume=${volume} | xargs -r docker rm -f; docker volume rm -f ${volume}`;
  for (const hostname of cluster.slaves()) await onMachine(stack, cluster.outputs, hostname, remove);
}
