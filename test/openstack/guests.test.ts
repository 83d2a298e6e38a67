import { cpSync } from "node:fs";
import { join, relative } from "node:path";
import { docker } from "@drover/lib/test/image";
import { beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { stringify } from "yaml";
import postgis from "../../apps/postgis/app.json";
import { stateDir } from "../../cli/host/paths";
import { Machines } from "../../plugins/drover/test/machines";
import { PublicEndpoint } from "../cluster/support/public-endpoint";
import { until } from "../cluster/support/until";
import { environmentFrom, shipped } from "../engine/support/environment";
import { Checkout } from "../upgrade/support/checkout";
import { TrustedCertificate } from "../vm/support/registry";
import { emulatedCore, inSteps } from "../vm/support/steps";
import { account, inControlPlane } from "./support/control-plane";
import { numbers, startCloud, zone } from "./support/hypervisor";
import { type Item, inventory } from "./support/inventory";
import { pluginOrSkip } from "./support/plugin";

// The smallest cluster: Nova boots a bastion, a core machine and a slave. Drover's code and all providers are real.

const stack = "selftest-openstack";
const production = shipped("openstack");
const plugin = await pluginOrSkip(environmentFrom(stack, production));

let machines: Machines;
let certificate: TrustedCertificate;
let checkout: Checkout;
let endpoint: PublicEndpoint;
let atFirst: Item[];

const drover = (command: string, ...words: string[]) =>
  checkout.run("./drover", ["-e", stack, command, ...words], { showsProgress: true });
const on = async (machine: string, script: string) => (await drover("ssh", machine, script)).trim();
const onBoth = (script: string) => Promise.all([on("ops100", script), on("slave-000", script)]);

const inDatabase = (command: string) =>
  on("slave-000", `docker exec --user postgres $(docker ps --quiet --filter volume=postgis) ${command}`);
const sql = (query: string) => inDatabase(`psql --quiet --tuples-only --no-align --command '${query}'`);
const rows = () => sql("SELECT count(*), sum(n) FROM numbers");

/** Cinder keeps the records of what it has deleted. */
const cinder = (query: string) => inControlPlane(`mysql --skip-column-names cinder --execute "${query}"`);

function configuration() {
  const volumeType = "__DEFAULT__";
  return {
    ...production,
    "drover:purpose": "test",
    "drover:domain": `${stack}.drover.localhost`,
    "drover:slaves": "1",
    "drover:core": { ops100: { id: 1, zone } },
    // The idle core uses up one emulated CPU, and loses ZooKeeper sessions if the slave takes it.
    "drover:machines": {
      core: { size: "m1.medium", diskGb: 16 },
      slave: { size: "m1.small" },
      bastion: { size: "m1.tiny" },
    },
    "drover:slave": { cpus: 2 },
    "drover:access": { sshFrom: [`${machines.gateway}/32`], webFrom: [`${machines.gateway}/32`] },
    "drover:dns": { forwarders: [machines.address(numbers.cloud)] },
    "drover:registry": { server: machines.address(numbers.registry) },
    "drover:aptMirror": "http://deb.debian.org/debian",
    "drover:monitoring": "false",
    "drover:appRegistry": "false",
    ...Object.fromEntries(Object.entries(emulatedCore).map(([key, value]) => [`drover:${key}`, value])),
    "drover:blockVolumes": { postgis: { sizeGb: 1, zone } },
    "drover:openstack": {
      ...Object(production["drover:openstack"]),
      ...{ cloud: undefined, bootVolumeGb: undefined, volumeType, loadBalancer: "keepalived" },
      ...{ zones: [zone], crossZoneAttach: false },
    },
    // This cloud cannot encrypt.
    "drover:policy": { encryptedVolumeTypes: [volumeType] },
  };
}

beforeAll(async () => {
  if (!plugin) return;
  machines = await Machines.make("guest", true);
  certificate = await TrustedCertificate.create(machines.address(numbers.registry));
  await startCloud(machines, certificate);
  atFirst = await inventory(account);
  // The slave must get the public endpoints, although the host uses others.
  const variables = {
    ...account,
    OS_DOMAIN_NAME: "Default",
    OS_ENDPOINT_TYPE: "internal",
    DROVER_BACKUP_PASSWORD: stack,
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  checkout = await Checkout.ofWorkingTree();
  cpSync(plugin, checkout.path(".drover", relative(stateDir, plugin)));
  await checkout.write(`stacks/Pulumi.${stack}.yaml`, stringify({ config: configuration() }));
});
inSteps(async () => {
  await checkout?.stop();
  await machines?.remove();
  await certificate?.remove();
  await checkout?.remove();
});

it("`up` boots the machines from config drives, with the core's data on a Cinder volume", async () => {
  await drover("up");
  endpoint = new PublicEndpoint(
    JSON.parse(await checkout.pulumi("stack", "output", "--json", "--show-secrets", "-s", stack)),
  );
  for (const result of await onBoth("cat /run/cloud-init/result.json")) {
    expect(JSON.parse(result).v1).toEqual({ datasource: expect.stringContaining("DataSourceConfigDrive"), errors: [] });
  }
  const serial = await on(
    "ops100",
    "lsblk --noheadings --output SERIAL $(findmnt --noheadings --output SOURCE /disk/ssd)",
  );
  expect(await cinder("SELECT left(id, 20) FROM volumes WHERE display_name LIKE '%ops100-data'")).toBe(serial);
});

it("`verify` passes, through keepalived's floating address", async () => {
  expect(await drover("verify")).toContain("reads what the first one wrote: block and shared volume");
});

it("a database runs on a Cinder volume, with the network's MTU", async () => {
  const image = `${machines.address(numbers.registry)}/postgres`;
  await docker("build", "--network=host", "--tag=drover-test/postgres", `--tag=${image}`, join(__dirname, "database"));
  onTestFinished(async () => void (await docker("rmi", image)));
  await docker("push", image);
  const container = { ...postgis.container, docker: { ...postgis.container.docker, image } };
  const healthChecks = [
    {
      ...postgis.healthChecks[0],
      gracePeriodSeconds: 1800,
      intervalSeconds: 20,
      timeoutSeconds: 15,
      maxConsecutiveFailures: 0,
    },
  ];
  await checkout.write("app.json", JSON.stringify({ ...postgis, cpus: 1, container, healthChecks }));
  await drover("deploy", "--timeout", "1800", "app.json");
  await until("the database", 900, () => sql("SELECT 1"));
  await sql("CREATE TABLE numbers AS SELECT generate_series(1, 1000) AS n");
  expect(await cinder("SELECT status FROM volumes WHERE display_name = 'postgis'")).toBe("in-use");
  expect(await inDatabase("cat /sys/class/net/eth0/mtu")).toBe("1450");
});

it("an update in place keeps the tasks, and reboots nothing", async () => {
  const identities = async () => [
    (await until("the tasks", 120, () => endpoint.marathon<{ tasks: { id: string }[] }>("/v2/tasks"))).tasks
      .map(({ id }) => id)
      .sort(),
    await onBoth("cat /proc/sys/kernel/random/boot_id"),
  ];
  const before = await identities();
  await drover("config", "set", "slave.cpus", "3");
  await drover("config", "set", "limits.chronos.memoryMb", "300");
  await drover("up");
  expect(await until("the agents", 120, () => endpoint.mesos("/slaves"))).toMatchObject({
    slaves: [{ resources: { cpus: 3 } }],
  });
  expect(await on("ops100", "docker inspect --format '{{.HostConfig.Memory}}' chronos")).toBe(String(300 << 20));
  expect(await identities()).toEqual(before);
});

it("a backup reads a copy of the busy volume's snapshot, and deletes both", async () => {
  await inDatabase("sh -c 'while sleep 1; do echo >>$PGDATA/../busy; done >/dev/null 2>&1 &'");
  await drover("backup", checkout.path(".drover/backup"), "--encrypt");
  const copies = "SELECT s.status, v.status FROM snapshots s JOIN volumes v ON v.snapshot_id = s.id";
  expect(await cinder(copies)).toBe("deleted\tdeleted");
});

it("a restore brings deleted rows back", async () => {
  await sql("DELETE FROM numbers");
  expect(await rows()).toBe("0|");
  const words = "--volume postgis --delete-data volume:postgis --timeout 1800 --yes".split(" ");
  await drover("restore", checkout.path(".drover/backup"), ...words);
  expect(await until("the database's recovery", 900, rows)).toBe("1000|500500");
});

it("the router has no route out, and no guest has asked a metadata service", async () => {
  expect(await inControlPlane("ip -netns $(ls /run/netns | grep qrouter) route show default")).toBe("");
  expect(await inControlPlane("iptables-save --counters --table raw")).toContain(
    "[0:0] -A PREROUTING -d 169.254.0.0/16",
  );
});

it("`down` refuses while the volume has a snapshot, and then leaves nothing", async () => {
  await drover("volumes", "snapshot", "postgis", "monday");
  await expect(drover("down", "--yes")).rejects.toThrow("drover volumes remove-snapshot monday");
  await drover("volumes", "remove-snapshot", "monday", "--yes");
  await drover("down", "--yes");
  expect(new Set(await inventory(account))).toEqual(new Set(atFirst));
});
