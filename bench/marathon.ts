import { waitFor } from "@drover/lib/test/wait";
import type { MarathonProcess } from "../services/marathon/test/marathon-process";
import { TestCluster } from "../services/marathon/test/test-cluster";
import { computer } from "./computer";
import { residentMb } from "./resident";
import { type Measured, missesTarget, renderTable } from "./table";

/** The production settings of components/core/marathon.ts. */
const settings = {
  MARATHON_ZK_SESSION_TIMEOUT: "10000",
  MARATHON_MIN_REVIVE_OFFERS_INTERVAL: "250",
  MARATHON_FAILOVER_TIMEOUT: "600",
};
const small = { cmd: "exec sleep 1000", cpus: 0.01, mem: 4, portDefinitions: [] };
/** Instance counts, each with the target in seconds for all of them to run. */
const sizes: [instances: number, timeoutSeconds: number][] = [
  [100, 5],
  [500, 15],
];
const crowd = 3_000;

/**
 * Measures Marathon on a real master and two real agents: the start time of large apps, leader failover, and
 * memory with many apps.
 */
export async function marathon(): Promise<number> {
  const cluster = await TestCluster.start("bench");
  try {
    const [first, second] = [await cluster.marathon("/bench", settings), await cluster.marathon("/bench", settings)];
    await first.waitUntilLeader();
    const rows: Measured[] = [];
    for (const [instances, limit] of sizes) {
      const seconds = await untilRunning(first, `app-${instances}`, instances);
      rows.push({ what: `${instances} instances: started`, unit: "s", drover: seconds, limit });
      await first.call("DELETE", `/v2/apps/app-${instances}`);
      await first.waitForDeployments(120_000);
    }
    rows.push(...(await takeover(first, second)));
    rows.push({ what: `${crowd} apps: memory`, unit: "MB", drover: await crowded(second), limit: 300 });
    process.stdout.write(`\n${computer()}, two agents\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    await cluster.mesos.remove();
  }
}

/** Seconds from the POST of an app until all its instances run. */
async function untilRunning(on: MarathonProcess, id: string, instances: number): Promise<number> {
  const startMs = performance.now();
  const { status, body } = await on.call("POST", "/v2/apps", { id, ...small, instances });
  if (status !== 201) throw new Error(`the app was refused: ${JSON.stringify(body)}`);
  const running = async () => (await on.get(`/v2/apps?id=/${id}`)).body.apps[0]?.tasksRunning;
  await waitFor(`${instances} tasks`, async () => (await running()) === instances, 180_000);
  return (performance.now() - startMs) / 1000;
}

async function takeover(leader: MarathonProcess, next: MarathonProcess): Promise<Measured[]> {
  const killedMs = performance.now();
  const seconds = () => (performance.now() - killedMs) / 1000;
  await leader.end("SIGKILL");
  await waitFor("the next leader", async () => (await next.get("/v2/apps")).status === 200, 60_000);
  const leads = seconds();
  await untilRunning(next, "after", 1);
  return [
    { what: "leader killed: a standby leads", unit: "s", drover: leads, limit: 5 },
    { what: "leader killed: a new app runs", unit: "s", drover: seconds(), limit: 8 },
  ];
}

/** Memory of a leader with many apps in MB. */
async function crowded(leader: MarathonProcess): Promise<number> {
  const apps = Array.from({ length: crowd }, (_, number) => ({ id: `app-${number}`, ...small, instances: 0 }));
  const { status, body } = await leader.call("PUT", "/v2/groups/crowd", { apps });
  if (status !== 200) throw new Error(`the group was refused: ${JSON.stringify(body)}`);
  await leader.waitForDeployments(60_000);
  return residentMb(leader.pid);
}
