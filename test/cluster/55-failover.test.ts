import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { root } from "../../cli/host/paths";
import { isMounted } from "./support/block-volume";
import { withDiagnosis } from "./support/diagnosis";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster, type Task } from "./support/local";
import { onMachine } from "./support/machine";
import { registeredSlaves } from "./support/slaves";
import { ensure, until } from "./support/until";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
});

const on = (hostname: string, command: string) => onMachine(stack, cluster.outputs, hostname, command);

async function chronos(method: string, path: string, body?: object): Promise<string> {
  const answer = await cluster.frontDoor.request("chronos", `/v1/scheduler/${path}`, { method, body, password: true });
  ensure(answer.status < 300, answer);
  return answer.body;
}

async function leaderOf(service: "marathon" | "chronos"): Promise<string> {
  const path = service === "marathon" ? "/v2/leader" : "/v1/scheduler/leader";
  const { leader } = JSON.parse((await cluster.frontDoor.request(service, path, { password: true })).body);
  return cluster.hostnameOf(leader.split(":")[0]);
}

/** Kills the leading instance without a chance to resign, waits for a standby to lead, and starts it again. */
async function failOver(service: "marathon" | "chronos"): Promise<void> {
  const old = await leaderOf(service);
  await on(old, `docker kill ${service}`);
  try {
    await until(
      `a ${service} leader other than ${old}`,
      120,
      async () => (await leaderOf(service)) !== old || undefined,
    );
  } finally {
    await on(old, `docker start ${service}`);
  }
  await until(`${service} on ${old} to be healthy`, 120, async () => {
    const health = await on(old, `docker inspect --format '{{.State.Health.Status}}' ${service}`);
    return health.trim() === "healthy" || undefined;
  });
}

it("runs with internal authentication", async () => {
  const { address } = cluster.machine("ops100");
  const status = await on("ops110", `curl -s -m 20 -o /dev/null -w '%{http_code}' http://${address}:8080/v2/apps`);
  expect(status).toBe("401");
});

// Most of a failover is the wait for a ZooKeeper session to expire, so the two run at once.
it.concurrent("Marathon's standby takes over, keeps the running tasks and deploys", async () => {
  const before = (await cluster.healthyTasks(2)).map(({ id }) => id);
  await failOver("marathon");
  const after = await cluster.scaleDemo(3);
  expect(after.map(({ id }) => id)).toEqual(expect.arrayContaining(before));
  await cluster.scaleDemo(2);
});

it.concurrent("Chronos' standby takes over, keeps a job's history and runs it", async ({ onTestFinished }) => {
  const name = "failover";
  const succeeded = (count: number) =>
    until(`run ${count} of the job`, 120, async () => {
      const jobs: { name: string; successCount: number }[] = JSON.parse(await chronos("GET", "jobs"));
      return jobs.find((job) => job.name === name && job.successCount >= count);
    });
  await chronos("POST", "iso8601", {
    name,
    command: "true",
    schedule: "R/2099-01-01T00:00:00Z/P1D",
    cpus: 0.1,
    mem: 32,
  });
  onTestFinished(async () => void (await chronos("DELETE", `job/${name}`)));
  await chronos("PUT", `job/${name}`);
  await succeeded(1);
  await failOver("chronos");
  await chronos("PUT", `job/${name}`);
  expect(await succeeded(2)).toMatchObject({ successCount: 2, errorCount: 0 });
});

it("PostgreSQL follows its block volume to another slave with every acknowledged row", async () => {
  const sql = (hostname: string, statement: string) =>
    on(hostname, `docker exec -u postgres $(docker ps -q -f ancestor=postgis:15-3.3) psql -qAtc "${statement}"`);
  const answeringSlave = (except?: string) =>
    until("the database to answer", 180, async () => {
      const { tasks } = await cluster.frontDoor.marathon<{ tasks: Task[] }>("/v2/apps/postgis/tasks");
      const hostname = tasks.map(({ host }) => cluster.hostnameOf(host)).find((each) => each !== except);
      if (hostname) await sql(hostname, "SELECT 1");
      return hostname;
    }).catch((error: Error) => withDiagnosis(cluster, error));

  const body = JSON.parse(readFileSync(join(root, "apps", "postgis", "app.json"), "utf8"));
  await cluster.frontDoor.marathon("/v2/apps", { method: "POST", body });
  onTestFinished(() => cluster.frontDoor.marathon("/v2/apps/postgis?force=true", { method: "DELETE" }));
  const first = await answeringSlave();
  await sql(first, "CREATE TABLE rows AS SELECT generate_series(1, 100) AS id");

  await docker("kill", `drover-${stack}-${first}`);
  const second = await answeringSlave(first).finally(() => docker("start", `drover-${stack}-${first}`));
  expect(Number(await sql(second, "SELECT count(*) FROM rows"))).toBe(100);

  await until(
    `${first} to register again`,
    180,
    async () => (await registeredSlaves(cluster)).length === 2 || undefined,
  );
  expect(await isMounted(cluster, first, "postgis")).toBe(false);
  expect(await isMounted(cluster, second, "postgis")).toBe(true);
  await cluster.healthyTasks(2, 120);
});
