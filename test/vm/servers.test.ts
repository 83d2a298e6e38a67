import { agentFolder } from "@drover/lib/volumes/copy";
import { afterEach, beforeAll, expect, it } from "vitest";
import { readBuildRecord } from "../../components/build-record";
import { Machines } from "../../plugins/drover/test/machines";
import { run } from "../cluster/support/cli";
import type { Task } from "../cluster/support/local";
import { ExistingServersCluster } from "../cluster/support/own-cluster";
import { ensure, until } from "../cluster/support/until";
import { Guest, relayMirror } from "./support/guest";
import { emulatedCore, inSteps, shown } from "./support/steps";

let cluster: ExistingServersCluster;
let core: Guest;
let slave: Guest;
let before: string[];

const drover = (command: string, ...words: string[]) => shown("./drover", [command, "-e", cluster.stack, ...words]);
const onBoth = (script: string) => Promise.all([core.run(script), slave.run(script)]);
const bootIds = () => onBoth("cat /proc/sys/kernel/random/boot_id");
const configure = (changes: object = {}) =>
  cluster.configure({ dns: { forwarders: [core.resolver] }, ...emulatedCore, ...changes });

/** What a set-up changes, apart from the packages. */
const traces = `cat /etc/hosts /etc/resolv.conf /etc/nsswitch.conf; readlink /etc/resolv.conf; id drover 2>&1 || true
find /etc /opt /usr/local /var/lib /disk/ssd -xdev -iname '*drover*' -not -path '/var/lib/systemd/*'
grep -E ' /(mnt|disk|var/lib/drover)' /proc/mounts | cut -d ' ' -f 2; ls /sys/class/net
iptables-save 2>/dev/null | grep DROVER || true; systemctl list-units --failed --plain --no-legend`;

/** A task that appends a line to its persistent volume and to the shared volume whenever it starts. */
const journal = () => ({
  id: "/keep/journal",
  role: "keep",
  cmd: "for file in data/starts shared/starts; do echo started >>$file; sync $file; done; exec sleep 86399",
  cpus: 0.1,
  mem: 32,
  upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  container: {
    type: "DOCKER",
    docker: { image: readBuildRecord().images.haproxy },
    volumes: [
      { containerPath: "data", mode: "RW", persistent: { size: 1 } },
      { containerPath: "/var/lib/haproxy/data", hostPath: "data", mode: "RW" },
      { containerPath: "/var/lib/haproxy/shared", hostPath: "/mnt/gv0/keep", mode: "RW" },
    ],
  },
});

/** Waits until both volumes have recorded this many starts, and the cluster is healthy. */
async function expectStarts(count: number): Promise<void> {
  const lines = await until(`${count} starts in both volumes`, 1800, async () => {
    const found = await slave.run(
      `sleep 10; cat ${agentFolder}/volumes/roles/keep/*/starts /mnt/gv0/keep/starts | wc -l`,
    );
    ensure(Number(found) >= 2 * count, `${found} lines`);
    return Number(found);
  });
  expect(lines).toBe(2 * count);
  await until("a healthy cluster", 1800, () => drover("status", "--timeout", "120"));
}

async function runningTasks(): Promise<string[]> {
  const { tasks } = await (await cluster.frontDoor()).mesos<{ tasks: Task[] }>("/tasks");
  return tasks.flatMap(({ id, state }) => (state === "TASK_RUNNING" ? id : [])).sort();
}

beforeAll(async () => {
  const machines = await Machines.make("guest", true);
  cluster = new ExistingServersCluster(machines, ["ops100", "slave-000"], []);
  await relayMirror(machines);
  const boot = (number: number, cpus: number) =>
    Guest.bootQemu(machines, number, { system: "stock", cpus, disks: { "/disk/ssd": undefined } });
  [core, slave] = await Promise.all([boot(0, 2), boot(1, 1)]);
  before = await onBoth(traces);
  configure();
});
inSteps(() => cluster?.remove());

// The guests' logs are deleted with them.
afterEach(async ({ task }) => {
  if (task.result?.state !== "fail") return;
  await run("./drover", ["diagnose", cluster.stack], { timeoutSeconds: 900, echo: true });
});

it("the servers have cgroup v2 and AppArmor, no Docker, and no route out", async () => {
  const facts =
    "stat -f -c %T /sys/fs/cgroup; cat /sys/module/apparmor/parameters/enabled; ! type -p docker; ip route show default";
  expect(await onBoth(facts)).toEqual(["cgroup2fs\nY", "cgroup2fs\nY"]);
});

it("`up` installs a cluster on them, with nftables", async () => {
  await drover("up");
  for (const rules of await onBoth("iptables-nft-save")) expect(rules).toContain("DROVER");
});

it("`verify` passes", async () => {
  expect((await drover("verify")).stdout).toContain("reads what the first one wrote: persistent and shared volume");
});

it("an update in place keeps the tasks, and reboots nothing", async () => {
  await shown("./drover", ["deploy", "-e", cluster.stack, "--timeout", "900", "-"], JSON.stringify(journal()));
  const [tasks, boots] = [await runningTasks(), await bootIds()];
  configure({
    slave: { cpus: 3, memoryMb: 1024, diskMb: 4000 },
    limits: { zookeeper: { memoryMb: 256 }, chronos: { memoryMb: 300 } },
  });

  await drover("up");

  const { slaves } = await (await cluster.frontDoor()).mesos<{ slaves: { resources: { cpus: number } }[] }>("/slaves");
  expect(slaves.map(({ resources }) => resources.cpus)).toEqual([3]);
  expect(await core.run("docker inspect --format '{{.HostConfig.Memory}}' chronos")).toBe(String(300 << 20));
  expect([await runningTasks(), await bootIds()]).toEqual([tasks, boots]);
  await expectStarts(1);
});

it("`patch` boots a new kernel on both, and the volumes keep their data", async () => {
  const [old = ""] = await onBoth("uname -r");
  expect((await drover("patch", "--keep-level")).output).toContain("slave-000: drained");
  const newest = await core.run("linux-version list | linux-version sort | tail -n 1");
  expect(newest).not.toBe(old);
  expect(await onBoth("uname -r")).toEqual([newest, newest]);
  await expectStarts(2);
});

it("after a power cut, the cluster and the task return by themselves", async () => {
  await Promise.all([core.cutPower(), slave.cutPower()]);
  await expectStarts(3);
});

it("AppArmor has denied nothing", async () => {
  for (const log of await onBoth("journalctl --quiet _TRANSPORT=kernel _TRANSPORT=audit")) {
    expect(log).toContain('apparmor="STATUS"');
    expect(log).not.toContain('apparmor="DENIED"');
  }
});

it("`down` leaves the servers as they were", async () => {
  await drover("down", "--yes");
  expect(await onBoth(traces)).toEqual(before);
  // The package stays installed, and the next cluster needs its files.
  expect(await core.run("ls /var/lib/glusterd")).toBe("groups\nhooks");
});
