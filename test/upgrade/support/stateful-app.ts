import { until } from "../../cluster/support/until";
import type { UpgradeCluster } from "./cluster";

const app = {
  id: "/books/archive",
  role: "books",
  cmd: "echo started >> data/starts; exec sleep infinity",
  ...{ cpus: 0.1, mem: 32 },
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] },
};

/** Deploys an app that records each of its starts in a persistent volume. @returns the name of its slave */
export async function deployStatefulApp(cluster: UpgradeCluster): Promise<string> {
  await cluster.endpoint.marathon("/v2/groups", { method: "POST", body: { id: "/books", apps: [app] } });
  return until("a file in the persistent volume", 120, async () => {
    const { tasks } = await cluster.endpoint.marathon<{ tasks: { host: string }[] }>(`/v2/apps${app.id}/tasks`);
    const slave = cluster.outputs.machines.find(({ address }) => address === tasks[0]?.host);
    return slave && (await readStarts(cluster, slave.hostname)) ? slave.hostname : undefined;
  });
}

export function readStarts(cluster: UpgradeCluster, slave: string): Promise<string> {
  return cluster.on(slave, "cat /disk/ssd/data/mesos-agent/volumes/roles/books/*/starts");
}
