import { existsSync } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import * as z from "zod";
import { command } from "../../kernel/command";

/** A container starts without loop device nodes, and losetup ignores devices that have none. */
async function createNodes(): Promise<void> {
  for (const name of await readdir("/sys/block")) {
    if (!name.startsWith("loop") || existsSync(`/dev/${name}`)) continue;
    const [major = "", minor = ""] = (await readFile(`/sys/block/${name}/dev`, "utf8")).trim().split(":");
    // Exit code 1: a concurrent call has created it.
    await command("mknod", [`/dev/${name}`, "b", major, minor], { codes: [0, 1] });
  }
}

/**
 * The loop devices that are bound to a file. They are host-wide, and show the path as their creator saw it, so files
 * are matched by device and inode.
 */
export async function devicesOf(image: string): Promise<string[]> {
  await createNodes();
  const args = ["--list", "--json", "--output", "NAME,BACK-MAJ:MIN,BACK-INO"];
  const [{ stdout }, { dev, ino }] = await Promise.all([command("losetup", args), stat(image)]);
  if (stdout === "") return [];
  return listing
    .parse(JSON.parse(stdout))
    .loopdevices.filter((device) => device["back-maj:min"]?.trim() === deviceNumber(dev) && device["back-ino"] === ino)
    .map(({ name }) => name);
}

const listing = z.object({
  loopdevices: z.array(
    z.object({ name: z.string(), "back-maj:min": z.string().nullable(), "back-ino": z.number().nullable() }),
  ),
});

/** Linux's encoding of a device number in stat, as `major:minor`. */
function deviceNumber(dev: number): string {
  const major = (dev >> 8) & 0xfff;
  const minor = (dev & 0xff) | ((dev >> 12) & 0xfff00);
  return `${major}:${minor}`;
}

/** A device that the kernel has just created has no node here until the next attempt. */
const bindAttempts = 5;

/** Binds a free loop device to a file. The kernel adds one when all are in use. */
export async function bind(image: string): Promise<string> {
  for (let attempt = 1; ; attempt++) {
    await createNodes();
    try {
      return (await command("losetup", ["--find", "--show", image])).stdout.trim();
    } catch (error) {
      if (attempt === bindAttempts) throw error;
    }
  }
}

/** Requests unbinding. The kernel defers it while the device is open or mounted. */
export async function unbind(device: string): Promise<void> {
  // Exit code 1: it is already unbound.
  await command("losetup", ["--detach", device], { codes: [0, 1] });
}

/** Updates a device's size to that of its file. */
export async function refreshSize(device: string): Promise<void> {
  await command("losetup", ["--set-capacity", device]);
}
