import { mesosMasterPort } from "@drover/lib/ports";
import { SshConnection } from "@drover/lib/ssh/connection";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { coreTargets } from "../cli/cluster/ssh-targets";
import { ELECTED_MASTER } from "../templates/haproxy/alias";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { until } from "./until";

const kills = 10;
const timeoutMs = 60_000;

/** Whether a master returns 200 for a path on its own port. */
function answers(address: string, path: string): Promise<boolean> {
  const url = `http://${address}:${mesosMasterPort}${path}`;
  return fetch(url, { redirect: "manual", signal: AbortSignal.timeout(500) }).then(
    ({ status }) => status === 200,
    () => false,
  );
}

/** Simulates a crash. Docker restarts the process. */
const kill = "sudo kill -9 $(docker inspect --format '{{.State.Pid}}' mesos-master)";

/** Kills the leading master, and returns the time from the next election until the alias follows. */
async function killMaster(
  cluster: RunningCluster,
  addresses: readonly string[],
): Promise<{ ms: number; wrong: number }> {
  const elected = async (others: readonly string[]) => {
    const each = await Promise.all(others.map((address) => answers(address, ELECTED_MASTER)));
    return others.find((_, i) => each[i]);
  };
  const leader = await until("an elected master", () => elected(addresses));
  const target = coreTargets(cluster.name, cluster.outputs).find(({ address }) => address === leader);
  if (!target) throw new Error(`no core machine has the address ${leader}`);
  const connection = await SshConnection.connect(target);
  await connection.exec(kill, timeoutMs).finally(() => connection.close());

  const others = addresses.filter((address) => address !== leader);
  let wrong = 0;
  const [electedMs, aliasMs] = await Promise.all([
    until("another master's election", () => elected(others)).then(() => performance.now()),
    until("the alias", async () => {
      // Standby masters report their metrics too.
      const path = "/metrics/snapshot";
      const figures = await cluster.request<Record<string, number>>("mesos", path).catch(() => undefined);
      if (figures && figures["master/elected"] !== 1) wrong++;
      return figures?.["master/elected"] === 1 ? performance.now() : undefined;
    }),
  ]);
  await until("the killed master's return", async () => (await answers(leader, "/health")) || undefined);
  return { ms: Math.max(0, aliasMs - electedMs), wrong };
}

/** Measures how soon `mesos.<domain>` follows an election on the running cluster `local`. */
export function electedMaster(): Promise<number> {
  return withCluster("local", async (cluster) => {
    const core = cluster.outputs.machines.filter(({ role }) => role === "core").map(({ address }) => address);
    const rounds: { ms: number; wrong: number }[] = [];
    while (rounds.length < kills) rounds.push(await killMaster(cluster, core));
    const slowest = Math.max(...rounds.map(({ ms }) => ms));
    const wrong = rounds.reduce((sum, round) => sum + round.wrong, 0);
    const rows: Measured[] = [
      { what: `election until the alias follows, slowest of ${kills}`, unit: "s", drover: slowest / 1000, limit: 1 },
      { what: "responses from a standby master", unit: "requests", drover: wrong, limit: 0 },
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  });
}
