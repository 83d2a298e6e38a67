import { stack } from "./environment";
import type { LocalCluster } from "./local";
import { onMachine } from "./machine";

const logLines = 40;

/** The command that prints the logs of each kind of machine. */
const logs = {
  core: `docker logs --tail ${logLines} mesos-master 2>&1; docker logs --tail ${logLines} marathon 2>&1`,
  slave: `sudo journalctl -n ${logLines} -u mesos-agent; docker logs --tail ${logLines} volumes 2>&1`,
} as const;

/**
 * Rethrows the error with Marathon's queue, Mesos' agents and the services' latest logs. Some timeouts cannot be
 * diagnosed later, when the cluster has moved on.
 */
export async function withDiagnosis(cluster: LocalCluster, error: Error): Promise<never> {
  const probes: [string, () => Promise<unknown>][] = [
    ["Marathon's queue", () => cluster.frontDoor.marathon("/v2/queue?embed=lastUnusedOffers")],
    ["Marathon's deployments", () => cluster.frontDoor.marathon("/v2/deployments")],
    ["agents", () => cluster.frontDoor.mesos("/slaves")],
    ["frameworks", () => cluster.frontDoor.mesos("/frameworks")],
    ...cluster.outputs.machines.map(({ hostname, role }): [string, () => Promise<unknown>] => {
      return [hostname, () => onMachine(stack, cluster.outputs, hostname, `docker ps -a; ${logs[role]}`)];
    }),
  ];
  const seen: string[] = [];
  for (const [what, probe] of probes) {
    const found = await probe().catch((failure: Error) => failure.message);
    seen.push(`${what}: ${typeof found === "string" ? found : JSON.stringify(found)}`);
  }
  throw new Error([error.message, ...seen].join("\n"));
}
