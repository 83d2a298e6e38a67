import { mesosMasterPort } from "@drover/lib/ports";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { coreTargets } from "../cli/cluster/ssh-targets";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { until } from "./until";

const rounds = 20;
const commandTimeoutMs = 60_000;
const app = { id: "/bench-failover", cpus: 0.01, mem: 16, cmd: "exec sleep 3600", instances: 10 };

/** Ways to stop the leader, each with the recovery target in seconds. */
const ends = [
  { how: "killed", command: "kill", limit: 5 },
  { how: "stopped", command: "stop", limit: 2 },
];

interface Framework {
  id: string;
  connected: boolean;
  tasks: { id: string; state: string }[];
}

/** Ids of the connected frameworks and their running tasks. Undefined on a standby master. */
async function work({ address }: SshTarget): Promise<string | undefined> {
  const options = { redirect: "manual", signal: AbortSignal.timeout(500) } as const;
  const answer = await fetch(`http://${address}:${mesosMasterPort}/frameworks`, options).catch(() => undefined);
  if (answer?.status !== 200) return undefined;
  const { frameworks } = (await answer.json()) as { frameworks: Framework[] };
  return frameworks
    .filter(({ connected }) => connected)
    .flatMap((framework) => [framework, ...framework.tasks.filter(({ state }) => state === "TASK_RUNNING")])
    .map(({ id }) => id)
    .sort()
    .join();
}

/** The leading master, with its frameworks and tasks. */
async function leaderAmong(masters: readonly SshTarget[]) {
  const all = await Promise.all(masters.map(async (master) => ({ master, has: await work(master) })));
  return all.find(({ has }) => has !== undefined);
}

/** Stops the leader, and returns the seconds until the next one has the same frameworks and tasks. */
async function failOver(masters: readonly SshTarget[], command: string): Promise<number> {
  const { master, has } = await until("a leading master", () => leaderAmong(masters));
  const others = masters.filter((other) => other !== master);
  const connection = await SshConnection.connect(master);
  try {
    const startMs = performance.now();
    await connection.exec(`docker ${command} mesos-master`, commandTimeoutMs);
    await until("all that the leader had", async () => (await leaderAmong(others))?.has === has || undefined);
    return (performance.now() - startMs) / 1000;
  } finally {
    await connection.exec("docker start mesos-master", commandTimeoutMs).finally(() => connection.close());
    const redirect = `http://${master.address}:${mesosMasterPort}/redirect`;
    const follows = () => fetch(redirect, { redirect: "manual" }).then(({ status }) => status === 307 || undefined);
    await until("the former leader's return", () => follows().catch(() => undefined));
  }
}

async function measure({ name, outputs, marathon }: RunningCluster): Promise<Measured[]> {
  const running = async () => (await marathon.tasks(app.id)).filter(({ state }) => state === "TASK_RUNNING").length;
  await until("the app", async () => (await running()) === app.instances || undefined);
  const rows: Measured[] = [];
  for (const { how, command, limit } of ends) {
    const times: number[] = [];
    while (times.length < rounds) times.push(await failOver(coreTargets(name, outputs), command));
    times.sort((a, b) => a - b);
    rows.push(
      { what: `leader ${how}: full recovery, median`, unit: "s", drover: times[rounds / 2] ?? Number.NaN },
      { what: `  slowest of ${rounds}`, unit: "s", drover: Math.max(...times), limit },
    );
  }
  return rows;
}

/** Measures master failover on the running cluster `local`. */
export function masterFailover(): Promise<number> {
  return withCluster("local", async (cluster) => {
    await cluster.marathon.createApp(app);
    const rows = await measure(cluster).finally(() => cluster.marathon.deleteApp(app.id));
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  });
}
