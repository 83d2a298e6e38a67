import { withCluster } from "../cli/cluster/cluster";
import { pulumi, stackEnvironment } from "../cli/pulumi/stack";
import { slaveName } from "../stacks/addresses";
import { startMs } from "./app-start";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { seconds } from "./timing";

const stack = "local";

/** Sets the number of slaves and runs the update. @returns its duration in seconds */
async function scaleTo(slaves: number): Promise<number> {
  await pulumi(["config", "set", "slaves", String(slaves), "-s", stack]);
  return seconds(() => pulumi(["up", "--yes", "--skip-preview", "-s", stack], { timeoutMs: 600_000 }));
}

/** Measures adding and removing slaves on the running cluster `local`, and restores its size. */
export function scaling(): Promise<number> {
  const before = stackEnvironment(stack).slaves.length;
  return withCluster(stack, async (cluster) => {
    const rows: Measured[] = [];
    const add = (what: string, drover: number, limit?: number) => rows.push({ what, unit: "s", drover, limit });
    try {
      const pinned = { id: "/bench-first-task", constraints: [["machine", "CLUSTER", slaveName(before)]] };
      const [firstTaskMs, one] = await Promise.all([startMs(cluster, pinned), scaleTo(before + 1)]);
      add("one more slave, until its first task runs", firstTaskMs / 1000, 12);
      add("one more slave, whole update", one);
      add("ten more slaves", await scaleTo(before + 11), 60);
    } finally {
      add("back to the original size", await scaleTo(before));
    }
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  });
}
