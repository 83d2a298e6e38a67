import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { pulumi, succeeded } from "./support/cli";
import { docker, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { deployEveryKind, ImageEdits, inventory, OpenConnection, placement } from "./support/in-place";
import { Load } from "./support/load";
import { LocalCluster } from "./support/local";
import { setSlaves } from "./support/slaves";
import { until } from "./support/until";
import { updated } from "./support/update";

// This file leaves the cluster with other images and settings, so only its deletion follows.

const up = (...options: string[]) =>
  pulumi(["up", "--yes", "--skip-preview", "-s", stack, ...options], { timeoutSeconds: 540 });
const set = (key: string, value: string) =>
  succeeded(pulumi(["config", "set", "--path", `drover:${key}`, value, "-s", stack]));
const on = (machine: string, script: string) => docker("exec", `drover-${stack}-${machine}`, "sh", "-ec", script);

const config = readFileSync(configFile(stack), "utf8");
let cluster: LocalCluster;
let images: ImageEdits;
let connections: OpenConnection[];
let before: Awaited<ReturnType<typeof placement>>;

beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
  images = new ImageEdits();
  await deployEveryKind(cluster.frontDoor);
  connections = await Promise.all(cluster.slaves().map((slave) => OpenConnection.to(cluster.machine(slave).address)));
  before = await placement(cluster.frontDoor);
});
afterAll(() => {
  for (const connection of connections ?? []) connection.close();
  writeFileSync(configFile(stack), config);
  images?.restore();
});

async function expectNothingInterrupted(load: Load): Promise<void> {
  expect.soft(load.failures).toEqual([]);
  expect(load.requests).toBeGreaterThan(0);
  expect.soft(await Promise.all(connections.map((connection) => connection.state()))).toEqual(["open", "open"]);
  expect(await until("the Mesos master", 60, () => placement(cluster.frontDoor))).toEqual(before);
}

describe("a broken image", () => {
  // Each passes the trial run before the change, so that it is the rollback that is tested.
  const throws = (name: string) =>
    `sed -i '1i if (process.argv.length < 3) throw new Error("broken");' /usr/local/lib/drover/${name}.cjs`;
  const validatesOnly = `mv /usr/sbin/haproxy /usr/sbin/real && printf '#!/bin/sh\\n[ "$1" = -c ] && exec /usr/sbin/real "$@"\\n' >/usr/sbin/haproxy && chmod +x /usr/sbin/haproxy`;
  const startTimes = (slave: string, unit: string) => on(slave, `systemctl show --property=InvocationID ${unit}`);

  it.each([
    ["volumes", "volumes", throws("volumes")],
    ["edge", "edge", throws("edge")],
    ["haproxy", "haproxy", validatesOnly],
    ["mesos-agent", "mesos", "printf '#!/bin/sh\\nexit 1\\n' >/usr/local/lib/mesos/mesos-agent"],
  ])("of %s is rolled back on the first slave, and never reaches the second", async (unit, image, damage) => {
    const working = images.current;
    onTestFinished(() => images.use(working));
    const broken = await images.derive(image, damage);
    images.use({ [image]: broken });
    const started = await Promise.all(cluster.slaves().map((slave) => startTimes(slave, unit)));

    const load = new Load(cluster.frontDoor, "demo-nginx", 600);
    // Core machines run some of these images too, and would stop the update before any slave.
    const { code, output } = await up("--target", "**::slave-*-config").finally(() => load.stop());

    expect(code, output).not.toBe(0);
    expect(output).toMatch(/slave-00\d was rolled back to its previous configuration/);
    const now = await Promise.all(cluster.slaves().map((slave) => startTimes(slave, unit)));
    expect(now.filter((id) => !started.includes(id)).length).toBe(1);
    for (const slave of cluster.slaves()) {
      expect(await on(slave, `systemctl is-active ${unit}; cat /etc/systemd/system/${unit}.service`)).toContain(
        working[image],
      );
    }
    await expectNothingInterrupted(load);
  });
});

describe("new images and three settings", () => {
  const changed = ["mesos", "haproxy", "edge", "volumes", "marathon"];

  it("keep every machine, agent, task and connection, and fail no request", async () => {
    const machines = await runningContainers(stack);
    for (const name of changed) images.use({ [name]: await images.derive(name, "touch /new-release") });
    await set("limits.haproxy.memoryMb", "300");
    await set("volumes.defaultSizeGb", "3");
    await set("slave.attributes.rack", "r1");

    const load = new Load(cluster.frontDoor, "demo-nginx", 600);
    await updated("new images and settings", up()).finally(() => load.stop());

    await expectNothingInterrupted(load);
    expect(await runningContainers(stack)).toEqual(machines);
  });

  it("are in effect on every slave", async () => {
    const { haproxy, edge, volumes, mesos } = images.current;
    for (const slave of cluster.slaves()) {
      const running = await on(
        slave,
        "docker inspect -f '{{.Config.Image}}' haproxy edge volumes; cat /opt/drover/mesos/image",
      );
      expect(running.trim().split("\n")).toEqual([haproxy, edge, volumes, mesos]);
      expect(Number(await on(slave, "docker inspect -f '{{.HostConfig.Memory}}' haproxy"))).toBe(300 * 1024 ** 2);
      expect(await on(slave, "docker exec volumes printenv VOLUMES_DEFAULT_SIZE_GB")).toBe("3\n");
    }
    const { slaves } = await cluster.frontDoor.mesos<{ slaves: { active: boolean; attributes: object }[] }>("/slaves");
    expect(slaves.filter(({ active }) => active)).toMatchObject(Array(2).fill({ attributes: { rack: "r1" } }));
  });

  it("leave both kinds of volume with their data", async () => {
    const files = "/var/lib/drover/volumes/blocks /disk/ssd/data/mesos-agent/volumes";
    const starts = cluster
      .slaves()
      .map((slave) => on(slave, `find ${files} -name starts -exec cat {} + 2>/dev/null || true`));
    expect((await Promise.all(starts)).join("")).toBe("started\nstarted\n");
  });

  it("leave a slave with the same files, units, firewall rules and images as a new one", async () => {
    // An earlier proxy runs until its last connection closes, and its image stays that long.
    for (const connection of connections) connection.close();
    await until(
      "the earlier proxies to exit",
      60,
      async () =>
        (await on("slave-001", "docker ps --all --format '{{.Image}}' | grep -c drover/haproxy")) === "1\n" ||
        undefined,
    );
    await on("slave-001", "systemctl start drover-clean-up.service");
    await setSlaves(3);
    await updated("a new slave", up());

    const created = await inventory(`drover-${stack}-slave-002`);
    expect(created).toEqual(expect.arrayContaining(["active haproxy.service", "-N DROVER-TASKS"]));
    expect(await inventory(`drover-${stack}-slave-001`)).toEqual(created);
  });
});
