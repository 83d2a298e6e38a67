import { readFileSync } from "node:fs";
import { agentFolder } from "@drover/lib/volumes/copy";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readBuildRecord } from "../../components/build-record";
import { npm, pulumi, run, succeeded } from "./support/cli";
import { demoNginxFile, type Task } from "./support/local";
import { ExistingServersCluster } from "./support/own-cluster";
import { resetCluster } from "./support/shared-cluster";
import { startTlsServer } from "./support/tls-server";
import { ensure, until } from "./support/until";

const slaves = [3, 4];

/** Like a cloud's overlay network: larger packets vanish, and no ICMP message tells the sender. */
const smallMtu = `ip link set eth0 mtu 1450
for chain in PREROUTING POSTROUTING; do iptables -w -t mangle -A $chain -p icmp -j DROP; done`;

const useLegacyIptables =
  "for name in iptables ip6tables; do update-alternatives --set $name /usr/sbin/$name-legacy; done";

let cluster: ExistingServersCluster;

beforeAll(async () => {
  // The shared cluster would only take CPU time, and the next file creates a new one.
  await resetCluster();
  cluster = await ExistingServersCluster.boot(3, 2, { 4: useLegacyIptables });
  await Promise.all(cluster.hostnames.map((_, number) => cluster.machines.run(number, smallMtu)));
  await Promise.all(cluster.hostnames.map((_, number) => cluster.seedImages(number)));
  // One machine lacks an image, as a real server would.
  const { edge = "" } = readBuildRecord().images;
  await cluster.machines.run(4, `systemctl start docker; docker rmi ${edge}; systemctl stop docker docker.socket`);
}, 1_200_000);
afterAll(() => cluster?.remove());

it("`drover up` creates a cluster on five existing servers, and an app responds", { timeout: 1_200_000 }, async () => {
  const { output, seconds } = await succeeded(npm("up", [cluster.stack], { timeoutSeconds: 900 }));
  console.log(`drover up on existing servers: ${seconds.toFixed(1)} s`);
  expect(output).toMatch(/ok {2}ops100 \S+ +debian 13, \d+ MB of memory/);
  expect(output).toMatch(/ok {2}slave-000 \S+ +debian 12, /);
  expect(output).toContain("✅ drover@v");
  await succeeded(run("./drover", ["deploy", demoNginxFile, "-e", cluster.stack]));
  expect((await (await cluster.frontDoor()).request("demo-nginx", "/")).status).toBe(200);
});

it("`drover status` finds the cluster healthy at its own address", async () => {
  const { stdout } = await until("a healthy cluster", 120, () => succeeded(run("./drover", ["status", cluster.stack])));
  expect(stdout).toMatch(/ok +load balancer +answers/);
});

it("`drover verify` passes without block storage and without a registry", { timeout: 600_000 }, async () => {
  const { stdout } = await succeeded(run("./drover", ["verify", cluster.stack], { timeoutSeconds: 550 }));
  expect(stdout).toContain("reads what the first one wrote: persistent and shared volume");
  const { groups } = await (await cluster.frontDoor()).marathon<{ groups: unknown[] }>("/v2/groups");
  expect(groups).toEqual([]);
  const markers = `find ${agentFolder}/volumes -name first 2>/dev/null || true`;
  for (const number of slaves)
    await expect.poll(() => cluster.machines.run(number, markers), { timeout: 60_000 }).toBe("");
});

it("the slave with iptables-legacy has its firewall", async () => {
  expect(await cluster.machines.run(4, "iptables-legacy -w -t mangle -S")).toContain("-j DROVER-TASKS");
});

it("the slaves share a volume", async () => {
  await cluster.machines.run(3, "echo shared >/mnt/gv0/file");
  expect(await cluster.machines.run(4, "cat /mnt/gv0/file")).toBe("shared");
});

it("Docker's bridge has the network's MTU on Debian 12 and 13", async () => {
  for (const number of slaves)
    expect(await cluster.machines.run(number, "cat /sys/class/net/docker0/mtu")).toBe("1450");
});

it("PostGIS runs from the registry, and downloads 10 MB over TLS from its bridge network", {
  timeout: 1_800_000,
}, async () => {
  const { machines, stack } = cluster;
  const pushed = await succeeded(run("./drover", ["push", "apps/postgis", "-e", stack], { timeoutSeconds: 900 }));
  const image = pushed.stdout.trim().split("\n").at(-1) ?? "";
  expect(image).toMatch(/^docker\.marathon\.mesos:5000\/postgis@sha256:/);
  // Existing servers have no block volumes.
  const app = JSON.parse(readFileSync("apps/postgis/app.json", "utf8"));
  const container = { type: "DOCKER", docker: { ...app.container.docker, image } };
  const endpoint = await cluster.frontDoor();
  await endpoint.marathon("/v2/apps", { method: "POST", body: { ...app, container } });
  const host = await until("a healthy PostGIS", 600, async () => {
    const { tasks } = await endpoint.marathon<{ tasks: Task[] }>("/v2/apps/postgis/tasks");
    ensure(tasks[0]?.healthCheckResults?.[0]?.alive === true, tasks);
    return tasks[0]?.host;
  });
  const slave = slaves.find((number) => machines.address(number) === host) ?? -1;
  const id = await machines.run(slave, `docker ps --quiet --filter ancestor=${image}`);
  const inTask = (script: string) => machines.run(slave, `docker exec ${id} sh -c "${script}"`);
  const query = "psql -U postgres -tAq -c 'SELECT ST_X(ST_Point(7, 8))'";
  expect(
    await until("a query", 120, () => inTask(`setpriv --reuid=postgres --regid=postgres --init-groups ${query}`)),
  ).toBe("7");

  const server = await startTlsServer(machines);
  expect(await inTask(server.download(120))).toBe(server.checksum);
  // With Docker's default MTU, the same download stalls.
  const pid = `$(docker inspect --format '{{.State.Pid}}' ${id})`;
  await machines.run(slave, `nsenter --target ${pid} --net ip link set eth0 mtu 1500`);
  expect(await inTask(server.download(10))).not.toBe(server.checksum);
});

it("a second update with a refresh changes nothing", async () => {
  const { output } = await succeeded(pulumi(["up", "--refresh", "--yes", "--skip-preview", "-s", cluster.stack]));
  expect(output).toMatch(/Resources:\s+\d+ unchanged\s/);
});

it("`drover down` leaves the machines as they were, also with a mounted persistent volume", async () => {
  const { machines, before } = cluster;
  const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }];
  const app = {
    role: "keep",
    cmd: "exec sleep 86399",
    cpus: 0.1,
    mem: 32,
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  };
  const endpoint = await cluster.frontDoor();
  const docker = { image: readBuildRecord().images.haproxy };
  await endpoint.marathon("/v2/apps/keep/in-docker", {
    method: "PUT",
    body: { ...app, container: { type: "DOCKER", docker, volumes } },
  });
  await endpoint.marathon("/v2/apps/keep/command", {
    method: "PUT",
    body: { ...app, container: { type: "MESOS", volumes } },
  });
  const onSlaves = async (script: string) =>
    (await Promise.all(slaves.map((number) => machines.run(number, script)))).join("");
  const tasks = () => onSlaves("pgrep -fx 'sleep 86399' | sed 's/.*/x/' | tr -d '\\n'");
  await until("both tasks", 180, async () => (await tasks()) === "xx" || undefined);
  expect(await onSlaves(`grep ${agentFolder} /proc/mounts || true`)).not.toBe("");

  await succeeded(npm("down", [cluster.stack, "--yes"], { timeoutSeconds: 550 }));

  expect(await tasks()).toBe("");
  for (const [number, state] of before.entries()) expect(await machines.everythingOn(number)).toBe(state);
});
