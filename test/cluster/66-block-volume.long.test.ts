import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "../../cli/host/paths";
import { configFile } from "../../cli/pulumi/stack";
import { isMounted, removeVolume } from "./support/block-volume";
import { pulumi, succeeded } from "./support/cli";
import { withDiagnosis } from "./support/diagnosis";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster, type Task } from "./support/local";
import { onMachine } from "./support/machine";
import { ensure, until } from "./support/until";

/** The database's volume, as the environment declares it. */
const declaredGb = 2;

const config = readFileSync(configFile(stack), "utf8");
let cluster: LocalCluster;

const declare = (sizeGb: number) =>
  succeeded(pulumi(["config", "set", "--path", "blockVolumes.postgis.sizeGb", String(sizeGb), "-s", stack]));

const machineOf = (hostname: string) => `drover-${stack}-${hostname}`;
/** A mount fails only after the lease's grace period plus 15 s. */
const on = (hostname: string, command: string) =>
  onMachine(stack, cluster.outputs, hostname, command, { timeoutSeconds: 60 });

/** The database's running task, ignoring the given ones. */
async function task(others: readonly string[] = []): Promise<Task> {
  const { tasks } = await cluster.frontDoor.marathon<{ tasks: Task[] }>("/v2/apps/postgis/tasks");
  const [found] = tasks.filter(({ id, state }) => state === "TASK_RUNNING" && !others.includes(id));
  if (!found) throw new Error(`tasks: ${JSON.stringify(tasks)}`);
  return found;
}

/** Runs SQL as the user postgres in the task's container. */
async function sql(hostname: string, statement: string): Promise<string> {
  const container = "$(docker ps -q --filter ancestor=postgis:15-3.3 | head -n1)";
  return (await on(hostname, `docker exec -u postgres ${container} psql -qAtc "${statement}"`)).trim();
}

const mounted = (hostname: string) => isMounted(cluster, hostname, "postgis");

beforeAll(async () => {
  cluster = await LocalCluster.running();
  await declare(declaredGb);
  await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack]));
  const app = JSON.parse(readFileSync(join(root, "apps", "postgis", "app.json"), "utf8"));
  await cluster.frontDoor.marathon("/v2/apps", { method: "POST", body: app });
});

afterAll(async () => {
  writeFileSync(configFile(stack), config);
  await cluster.frontDoor.marathon("/v2/apps/postgis", { method: "DELETE" });
  await removeVolume(cluster, "postgis");
});

it("creates a declared volume, and a preview refuses to shrink it", async () => {
  const shown = "docker volume inspect --format '{{.Driver}} {{.Status.sizeGb}}' postgis";
  await until("the slaves' drivers to have it", 60, async () => {
    for (const { hostname, role } of cluster.outputs.machines) {
      if (role === "slave") ensure((await on(hostname, shown)).trim().endsWith(` ${declaredGb}`), hostname);
    }
    return true;
  });
  await declare(declaredGb - 1);
  const { code, output } = await pulumi(["preview", "-s", stack]);
  expect(output).toContain("block volume postgis has 2 GB: it can only grow, not become 1 GB");
  expect(code).not.toBe(0);
  await declare(declaredGb);
});

it("a database follows its volume when its slave dies, with every row it has acknowledged", async () => {
  const first = await until("the database on its first slave", 120, () => task());
  const old = cluster.hostnameOf(first.host);
  await until("answers", 60, async () => (await sql(old, "SELECT postgis_version()")) || undefined);
  await sql(old, "CREATE TABLE places (id serial PRIMARY KEY, at geography(point))");
  let acknowledged = 0;
  for (; acknowledged < 10; acknowledged++) {
    await sql(old, `INSERT INTO places (at) VALUES ('POINT(${acknowledged} 50)')`);
  }

  await docker("kill", machineOf(old));
  const next = await until("a task on another slave", 180, async () => {
    const { tasks } = await cluster.frontDoor.marathon<{ tasks: Task[] }>("/v2/apps/postgis/tasks");
    const other = tasks.find(({ id, host }) => id !== first.id && host && host !== first.host);
    ensure(other !== undefined, tasks);
    return other;
  }).catch((error: Error) => withDiagnosis(cluster, error));
  const hostname = cluster.hostnameOf(next.host);
  const count = await until("the database to answer", 180, async () =>
    sql(hostname, "SELECT count(*) FROM places"),
  ).catch((error: Error) => withDiagnosis(cluster, error));
  expect(Number(count)).toBeGreaterThanOrEqual(acknowledged);

  await docker("start", machineOf(old));
  await until(`${old} back`, 120, async () => {
    ensure((await on(old, "docker ps --format '{{.Names}}'")).includes("volumes"), "no driver yet");
    return true;
  });
  expect(await mounted(old)).toBe(false);
  expect(await mounted(hostname)).toBe(true);
  const taken = await on(
    old,
    "docker run --rm --volume-driver=rexray -v postgis:/data --entrypoint touch postgis:15-3.3 /data/x 2>&1 || true",
  );
  expect(taken).toContain(`${hostname} has held it since`);
  await sql(hostname, "INSERT INTO places (at) VALUES ('POINT(0 0)')");
  expect(Number(await sql(hostname, "SELECT count(*) FROM places"))).toBe(Number(count) + 1);
});
