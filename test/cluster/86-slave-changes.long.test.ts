import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { npm, pulumi, RunningCommand, succeeded } from "./support/cli";
import { docker, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { deployEveryKind, placement } from "./support/in-place";
import { Load } from "./support/load";
import { LocalCluster } from "./support/local";
import { registeredSlaves } from "./support/slaves";
import { ensure, until } from "./support/until";

const up = () => succeeded(npm("up", [], { timeoutSeconds: 840 }));
const configure = (...words: string[]) => succeeded(pulumi(["config", ...words, "--path", "-s", stack]));
const on = (machine: string, script: string) => docker("exec", `drover-${stack}-${machine}`, "sh", "-ec", script);
const status = async () => (await npm("status", ["--timeout", "30"])).stdout;
const defaultSize = (slave: string) => on(slave, "docker exec volumes printenv VOLUMES_DEFAULT_SIZE_GB");

const config = readFileSync(configFile(stack), "utf8");
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
  await configure("set", "drover:slave.attributes.rack", "r1");
  await up();
});
afterAll(() => writeFileSync(configFile(stack), config));

it("a slave that is down during an update is shown as behind, and catches up when it returns", async () => {
  await docker("stop", `drover-${stack}-slave-001`);
  await configure("set", "drover:volumes.defaultSizeGb", "5");

  expect((await up()).output).toContain("slave-001 is unreachable. It fetches its configuration when it returns");
  expect(await defaultSize("slave-000")).toBe("5\n");
  expect(await status()).toMatch(/configuration +behind on slave-001\./);

  await docker("start", `drover-${stack}-slave-001`);
  await until("the new setting on slave-001", 240, async () => (await defaultSize("slave-001")) === "5\n" || undefined);
  await until("a status without the warning", 120, async () => !(await status()).includes("behind on") || undefined);
  await until("both agents", 120, async () => (await registeredSlaves(cluster)).length === 2 || undefined);
});

it("a slave is added and removed while another is down", async () => {
  await up();
  await docker("kill", `drover-${stack}-slave-001`);

  for (const count of ["3", "2"]) {
    await configure("set", "drover:slaves", count);
    expect((await up()).output).toContain("slave-001 is unreachable. The update continues without it");
  }

  await docker("start", `drover-${stack}-slave-001`);
  await until("a healthy cluster", 240, async () => /: healthy$/m.test(await status()) || undefined);
});

it("an update that is killed halfway and then reverted leaves no trace", async () => {
  await cluster.healthyTasks(2, 180);
  await configure("set", "drover:volumes.defaultSizeGb", "6");
  const update = new RunningCommand("./drover", ["up"]);
  const isChanging = (slave: string) =>
    on(slave, "grep -q SIZE_GB=6 /etc/drover/volumes.env; ls /var/lib/drover/config/undo");
  await until("a slave in the middle of its change", 180, () => Promise.any(cluster.slaves().map(isChanging)));
  update.kill();
  await update.ended;

  await configure("set", "drover:volumes.defaultSizeGb", "5");
  await up();

  for (const slave of cluster.slaves()) {
    expect(await defaultSize(slave)).toBe("5\n");
    expect(await on(slave, "ls /var/lib/drover/config")).not.toContain("undo");
  }
});

it("a registry mirror reloads Docker, and a removed attribute drains each slave and keeps its persistent volume", async () => {
  await deployEveryKind(cluster.frontDoor);
  const [machines, before] = [await runningContainers(stack), await placement(cluster.frontDoor)];
  const load = new Load(cluster.frontDoor, "demo-nginx", 1_200);
  try {
    await configure("set", "drover:registryMirror", "http://127.0.0.1:5999");
    await up();
    expect(await on("ops100", "docker info --format '{{.RegistryConfig.Mirrors}}'")).toContain("127.0.0.1:5999");
    expect(await placement(cluster.frontDoor)).toEqual(before);

    await configure("rm", "drover:slave.attributes");
    await configure("rm", "drover:registryMirror");
    await up();
  } finally {
    await load.stop();
  }

  expect(load.failures).toEqual([]);
  expect(await runningContainers(stack)).toEqual(machines);
  expect(await on("slave-000", "docker info --format '{{.RegistryConfig.Mirrors}}'")).toBe("[]\n");
  const { slaves } = await cluster.frontDoor.mesos<{ slaves: { active: boolean; attributes: object }[] }>("/slaves");
  expect(slaves.filter(({ active }) => active).map(({ attributes }) => "rack" in attributes)).toEqual([false, false]);
  await until("the task's second start on its volume", 120, async () => {
    const read = "cat /disk/ssd/data/mesos-agent/volumes/roles/keep/*/starts 2>/dev/null || true";
    const starts = await Promise.all(cluster.slaves().map((slave) => on(slave, read)));
    ensure(starts.join("") === "started\nstarted\n" && starts.includes(""), starts);
    return true;
  });
});

it("a proxy restarts Docker on one machine at a time, and fails no request", async () => {
  await cluster.healthyTasks(2, 180);
  const machines = await runningContainers(stack);
  await configure("set", "drover:httpProxy", "http://127.0.0.1:5998");
  const load = new Load(cluster.frontDoor, "demo-nginx", 1_200);

  await up().finally(() => load.stop());

  expect(load.failures).toEqual([]);
  expect(await runningContainers(stack)).toEqual(machines);
  for (const { hostname } of cluster.outputs.machines) {
    expect(await on(hostname, "docker info --format '{{.HTTPProxy}}'")).toBe("http://127.0.0.1:5998\n");
  }
});
