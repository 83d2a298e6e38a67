import { loopControl, loopDeviceRule } from "@drover/lib/block-volume";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { users } from "../../../components/confinement";
import { diskReserve } from "../../../components/storage/gluster-options";
import { environmentOf } from "../../../stacks/environment";
import { brickWatchdogs } from "../../../templates/storage/brick-watchdogs";
import { glusterServer } from "../../../templates/storage/glusterd";
import { Machines } from "../test/machines";
import { type GlusterVolumeInputs, glusterVolume } from "./gluster-volume";

vi.setConfig({ testTimeout: 300_000 });

const brickFolder = "/small/bricks/gv0";
const timeoutMs = 120_000;
const { uid, gid } = diskReserve(environmentOf("test", {}));
const progress = () => {};
let machines: Machines;
let inputs: GlusterVolumeInputs;

const run = (script: string) => machines.run(1, script);
const failure = (script: string) =>
  run(script).then(
    () => "",
    (error: Error) => error.message,
  );
const isFull = async (script: string) => (await failure(script)).includes("No space left on device");

/** Writes a new file of 1 MB to the data disk. */
function writeAs(user: string): Promise<string> {
  const [reuid, regid] = user.split(":");
  const write = "dd if=/dev/zero of=/small/quorum/log bs=1M count=1 conv=fsync status=none";
  return run(`rm -f /small/quorum/log; setpriv --reuid ${reuid} --regid ${regid} --clear-groups ${write}`);
}

async function expectQuorumCanWrite(): Promise<void> {
  await expect(writeAs(users.zookeeper)).resolves.toBe("");
  await expect(writeAs(users.nobody)).resolves.toBe("");
}

async function emptyVolume(): Promise<void> {
  await run("rm -rf /mnt/client/*");
  await waitFor(
    "the volume to accept writes",
    () => run("echo text > /mnt/client/small; sync /mnt/client/small"),
    timeoutMs,
    500,
  );
}

// Containers lack CAP_SYS_RESOURCE, so this machine's brick is like one that started after glusterd's unit was changed.

const fill = "dd if=/dev/zero of=/mnt/client/fill bs=1M conv=fsync";

beforeAll(async () => {
  machines = await Machines.make("reserve");
  const parts = [glusterServer(false), ...brickWatchdogs("gv0", brickFolder)];
  await machines.boot(1, parts, [`--device=${loopControl}`, `--device-cgroup-rule=${loopDeviceRule}`]);
  await waitFor("SSH and glusterd", () => run("systemctl is-active ssh && systemctl is-active glusterd"), 240_000, 500);
  // A data disk as the boot script formats it. A container has no device nodes for loop devices.
  await run(`truncate -s 256M /disk/ssd/small.img
mkfs.ext4 -q -m 1 -b 4096 -N 2000 -L drover-data /disk/ssd/small.img
for minor in $(seq 0 255); do [ -e /dev/loop$minor ] || mknod /dev/loop$minor b 7 $minor; done
mkdir /small /mnt/client
echo "/disk/ssd/small.img /small ext4 loop,nofail 0 0" >> /etc/fstab
mount /small
install -d -m 777 /small/quorum`);
  inputs = {
    ...{ name: "gv0", brickFolder, servers: [machines.target(1)], replicas: 1, machineIds: ["1"] },
    ...{ options: {}, poolOptions: {}, quotasGb: {}, retain: false, timeoutSeconds: 240 },
  };
  await glusterVolume.create(inputs, progress);
  await run("mount -t glusterfs localhost:/gv0 /mnt/client");
}, 600_000);
afterAll(() => machines.remove(), timeoutMs);

it("without a reserve, a client takes the quorum's space", async () => {
  expect(await isFull(fill)).toBe(true);
  await expect(writeAs(users.zookeeper)).rejects.toThrow("No space left on device");
  await emptyVolume();
});

it("adds the reserve to an existing volume, and keeps its files", async () => {
  const olds = inputs;
  inputs = { ...olds, reserve: { uid, gid } };
  await glusterVolume.update(olds as never, inputs, progress);
  expect(await run("cat /mnt/client/small")).toBe("text");
  expect(await run("grep /small /etc/fstab")).toContain(`ext4 loop,nofail,resuid=${uid},resgid=${gid} 0 0`);
  expect(await run("systemctl show --value -p CapabilityBoundingSet glusterd")).not.toContain("cap_sys_resource");
});

it.each([
  ["writes as fast as it can", fill],
  ["allocates more than the disk in one call", "fallocate -l 1G /mnt/client/fill"],
])("the quorum can write after a client %s", async (_, script) => {
  expect(await isFull(script)).toBe(true);
  await expectQuorumCanWrite();
  await emptyVolume();
});

it("rejects writes before the disk is full, which also protects disks that Drover has not formatted", async () => {
  // Other data on the disk leaves less than the margin, but more than ext4's reserved blocks.
  await run("fallocate -l $(($(df -B1 --output=avail /small | tail -n 1) - 30000000)) /small/other");
  await waitFor("writes to be rejected", () => isFull("touch /mnt/client/new-$RANDOM"), timeoutMs, 500);
  await expect(writeAs("1234:1234")).resolves.toBe("");
  await run("rm /small/other /small/quorum/log");
  await emptyVolume();
});

it("rejects new files while few inodes are free, until files are deleted", async () => {
  const freeInodes = async () => Number(await run("stat -f -c %d /small"));
  // The watchdog's limit is 10% of about 2000 inodes. Files on the disk itself are quicker to create than on the volume.
  await run(`mkdir /small/other; cd /small/other; seq ${(await freeInodes()) - 220} | xargs touch`);
  await failure("cd /mnt/client; seq 30 | xargs touch");
  const isBlocked = () => isFull("rm -f /mnt/client/probe; touch /mnt/client/probe");
  await waitFor("new files to be rejected", isBlocked, timeoutMs, 2000);
  expect(await freeInodes()).toBeGreaterThan(0);
  await expectQuorumCanWrite();
  await run("rm -r /small/other");
  await emptyVolume();
});
