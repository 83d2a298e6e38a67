import { setTimeout as delay } from "node:timers/promises";
import type { SlaveUsage, TaskUsage } from "@drover/lib/mesos/usage";
import type { Cluster } from "../cluster/cluster";
import { clusterUsage } from "../cluster/usage";
import type { Finding } from "../terminal/format";

const what = "task limits";

/** Each limit that a task exceeds, such as "220 of 32 MB of memory". */
function excesses({ memoryMb, disks }: TaskUsage): string[] {
  const amounts = [
    { used: memoryMb.used, limit: memoryMb.limit, of: "of memory" },
    ...disks.map(({ usedMb, limitMb, volume }) => ({
      used: usedMb,
      limit: limitMb,
      of: volume ? `in the volume ${volume}` : "of disk",
    })),
  ];
  return amounts.flatMap(({ used = 0, limit, of }) =>
    limit !== undefined && used > limit ? `${Math.ceil(used)} of ${limit} MB ${of}` : [],
  );
}

/** For a cluster without limits: lists the tasks that limits would kill. It is a warning, because the cluster works. */
export function unlimitedFinding(slaves: readonly SlaveUsage[]): Finding {
  const victims = slaves
    .flatMap(({ tasks }) => tasks)
    .flatMap((task) => {
      const over = excesses(task);
      return over.length > 0 ? `${task.name} on ${task.slave} (${over.join(", ")})` : [];
    });
  const unchecked = slaves.filter(({ error }) => error).map(({ name }) => name);
  const setting = "set drover:taskLimits.enabled to true";
  const facts = [
    victims.length > 0 ? `off; they would kill ${victims.join(", ")}` : "off; they would kill no running task",
    ...(unchecked.length > 0 ? [`not checked: ${unchecked.join(", ")}`] : []),
  ];
  const advice = victims.length > 0 ? `Give these tasks more, then ${setting}` : `To enforce them, ${setting}`;
  return { what, ok: true, isWarning: true, text: `${facts.join("; ")}. ${advice}` };
}

/** Closes the cluster's tunnels afterwards. */
export async function limitsFinding(cluster: Cluster, timeoutMs: number): Promise<Finding> {
  if (cluster.outputs.taskLimits) return { what, ok: true, text: "on" };
  const unknown = (why: string): Finding => ({
    what,
    ok: true,
    isWarning: true,
    text: `off; cannot check which tasks they would kill: ${why}`,
  });
  // A core machine that is down delays the tunnel for longer than a request may take.
  return Promise.race([
    clusterUsage(cluster, 0, timeoutMs).then(unlimitedFinding, (error: Error) => unknown(error.message)),
    delay(timeoutMs, unknown("the slaves did not answer in time; try a longer --timeout"), { ref: false }),
  ]).finally(() => cluster.close());
}
