import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import type { ConfigPart } from "../../../templates/machine/config";
import { cachedFolders, sharedVolumeClient } from "../../../templates/storage/shared-volume";
import { additions, countOnBoth } from "../../../test/cluster/support/counter";
import { until } from "../../../test/cluster/support/until";
import { MachineConfigurator } from "../machine-config/machine";
import { bootServersAndClient, client, servers } from "../test/gluster-machines";
import { baseParts, Machines } from "../test/machines";
import { glusterVolume } from "./gluster-volume";

/** The client that starts as an earlier release configured it. */
const upgraded = 5;

let machines: Machines;
let addresses: string[];
let current: ConfigPart;

const onNew = (script: string) => machines.run(client, script);
const onUpgraded = (script: string) => machines.run(upgraded, script);
const clients = () => onUpgraded("pgrep -cf ^/usr/sbin/glusterfs").then(Number);

/** A client with GlusterFS's default caches, whose unit cannot be reloaded. */
function earlierRelease(): ConfigPart {
  const unit = `[Service]
ExecStartPre=/usr/local/sbin/drover-shared-volume guard
ExecStart=/usr/sbin/glusterfs --no-daemon --volfile-server=${addresses[0]} --volfile-id=/gv0 /mnt/gv0
Restart=always
RestartSec=1
[Unit]
StartLimitIntervalSec=0
[Install]
WantedBy=multi-user.target
`;
  const files = current.files?.map((file) => ({ ...file, content: `${file.content}# earlier\n` }));
  return { ...current, files, units: { "drover-shared-volume.service": unit } };
}

/** Starts a process that mounts a folder as a container does, and holds a lock in it. @returns a shell in that mount */
async function startTask(folder: string): Promise<(script: string) => Promise<string>> {
  await onUpgraded(`mkdir -p ${folder}
systemd-run --unit=task --collect unshare --mount sh -c 'mount --bind ${folder} /srv && exec flock /srv/held sleep 999'`);
  await until("the task's lock", 60, () =>
    onNew(`test -e ${folder}/held; flock -n ${folder}/held true || echo held`).then((held) => held || undefined),
  );
  return (script) => onUpgraded(`nsenter --mount -t $(systemctl show --value -p MainPID task) sh -c '${script}'`);
}

/** The clients of the earlier and the current release remain. */
async function stopTask(): Promise<void> {
  await onUpgraded("systemctl stop task");
  await expect.poll(clients, { timeout: 60_000, interval: 500 }).toBe(2);
}

beforeAll(async () => {
  machines = await Machines.make("locks");
  addresses = servers.map((number) => machines.address(number));
  current = sharedVolumeClient(addresses, false);
  const [inputs] = await Promise.all([bootServersAndClient(machines), machines.boot(upgraded, earlierRelease())]);
  await glusterVolume.create(inputs, () => {});
  for (const run of [onNew, onUpgraded]) await run("timeout 120 drover-shared-volume wait");
}, 600_000);

afterAll(() => machines.remove());

it("an upgrade adds a client, and running tasks keep their mounts and locks, also through a rollback", async () => {
  const inTask = await startTask("/mnt/gv0/old");
  const uncontained =
    "cd /mnt/gv0/old; touch /run/entered; until [ -e /run/go ]; do sleep 0.2; done; /bin/pwd -P >/run/cwd";
  await onUpgraded(`systemd-run --collect sh -c '${uncontained}'; until [ -e /run/entered ]; do sleep 0.1; done`);

  const machine = new MachineConfigurator(machines.target(upgraded), 180, () => {});
  onTestFinished(() => machine.close());
  await machine.prepare({ parts: [...baseParts, current], serial: Date.now(), neighbour: addresses[0] ?? "" }, []);
  await machine.apply();
  await machine.rollBack();
  await inTask("echo rolled-back >/srv/file");

  await machines.reconfigure(upgraded, [current]);
  expect(await clients()).toBe(2);
  expect(
    await onUpgraded("touch /run/go; timeout 30 sh -c 'until [ -s /run/cwd ]; do sleep 0.1; done'; cat /run/cwd"),
  ).toBe("/mnt/gv0/old");
  await inTask("echo still >/srv/file");
  expect(await onUpgraded("cat /mnt/gv0/old/file")).toBe("still");
  await expect(onUpgraded("flock -n /mnt/gv0/old/held true")).rejects.toThrow();

  await stopTask();
  await onUpgraded("systemctl reload drover-shared-volume");
  expect(await clients()).toBe(2);
  expect(await onUpgraded("cat /mnt/gv0/old/file; ls /mnt")).toBe("still\ngv0");
});

it.each([
  ["lockf", "keep"],
  ["flock", "rename"],
])("two clients that count under %s and %s the file lose no write", async (call, style) => {
  expect(await countOnBoth([onNew, onUpgraded], `/mnt/gv0/${call}-${style}`, call, style)).toBe(2 * additions);
});

it("files can still be mapped into memory", async () => {
  const write = `import mmap; f = open("/mnt/gv0/mapped", "w+b"); f.truncate(2); m = mmap.mmap(f.fileno(), 2); m[:] = b"ok"; m.flush()`;
  await onNew(`python3 -c '${write}'`);
  expect(await onUpgraded("cat /mnt/gv0/mapped")).toBe("ok");
});

it("a cached folder has its own client, which serves a running task after the setting is removed", async () => {
  await onNew("ln -s /etc /mnt/gv0/link");
  await machines.reconfigure(upgraded, [current, cachedFolders(addresses, false, ["/link", "/a/b", "/a/b/c"])]);
  const mounts = () => onUpgraded("findmnt -rn -t fuse.glusterfs -o TARGET | sort -u | xargs");
  const withFolder = "/mnt/gv0 /mnt/gv0-cached /mnt/gv0/a/b";
  await expect.poll(mounts, { timeout: 60_000, interval: 500 }).toBe(withFolder);
  await onUpgraded("umount /mnt/gv0/a/b");
  await expect.poll(mounts, { timeout: 60_000, interval: 500 }).toBe(withFolder);

  const inTask = await startTask("/mnt/gv0/a/b");
  await machines.reconfigure(upgraded, [current]);
  expect([await mounts(), await clients()]).toEqual(["/mnt/gv0", 3]);
  await inTask("echo still >/srv/file && sync /srv/file");
  expect(await onNew("cat /mnt/gv0/a/b/file")).toBe("still");
  await stopTask();
});

it("systemd restarts a replaced client that crashes", async () => {
  await onUpgraded("kill -KILL $(systemctl show --value -p MainPID drover-shared-volume)");
  expect(await onUpgraded("timeout 60 drover-shared-volume wait && cat /mnt/gv0/mapped")).toBe("ok");
});
