import { afterAll, beforeAll, expect, it } from "vitest";
import { pulumi, run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { Load } from "./support/load";
import { LocalCluster } from "./support/local";
import { registeredSlaves } from "./support/slaves";
import { ensure, until } from "./support/until";
import { updated } from "./support/update";

const up = (what: string, ...options: string[]) =>
  updated(what, pulumi(["up", "--yes", "--skip-preview", "-s", stack, ...options]));
const instances = 4;

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
  await cluster.scaleDemo(instances);
});
afterAll(() => cluster.scaleDemo(2));

it("slaves are replaced one at a time with no failed request, and register as new agents", async () => {
  const agents = () => cluster.frontDoor.mesos<{ slaves: { id: string; active: boolean }[] }>("/slaves");
  const before = (await agents()).slaves.filter(({ active }) => active).map(({ id }) => id);
  const machines = ["slave-000", "slave-001"].flatMap((name) => [
    "--replace",
    `**docker:index/container:Container::${name}`,
  ]);
  const load = new Load(cluster.frontDoor, "demo-nginx", 600);
  const { changes } = await up("slaves replaced", ...machines).finally(() => load.stop());
  expect(load.failures).toEqual([]);
  expect(changes).toEqual(expect.arrayContaining(["replaced Container slave-000", "replaced Container slave-001"]));
  expect(await registeredSlaves(cluster)).toEqual(["10.76.0.20", "10.76.0.21"]);
  expect((await agents()).slaves.filter(({ active, id }) => active && before.includes(id))).toEqual([]);
  await cluster.healthyTasks(instances, 30);
});

it("`drain` empties a slave with no failed request, and `undrain` returns it to service", async () => {
  const [stays, drained] = ["10.76.0.20", "10.76.0.21"];
  const hostname = cluster.hostnameOf(drained);
  const load = new Load(cluster.frontDoor, "demo-nginx", 600);
  try {
    await succeeded(run("./drover", ["drain", hostname])).finally(() => load.stop());
    expect(load.failures).toEqual([]);
    const tasks = await cluster.healthyTasks(instances, 1);
    expect(new Set(tasks.map(({ host }) => host))).toEqual(new Set([stays]));
  } finally {
    await succeeded(run("./drover", ["undrain", hostname]));
  }

  const path = "/v2/apps/undrained?force=true";
  const body = { cmd: "sleep 600", cpus: 0.05, mem: 32, constraints: [["hostname", "CLUSTER", drained]] };
  await cluster.frontDoor.marathon(path, { method: "PUT", body });
  await until(`a task on ${hostname}`, 60, async () => {
    const { app } = await cluster.frontDoor.marathon<{ app: { tasksRunning: number } }>(path);
    ensure(app.tasksRunning === 1, app.tasksRunning);
    return true;
  }).finally(() => cluster.frontDoor.marathon(path, { method: "DELETE" }));
});
