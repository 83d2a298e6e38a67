import { readFile, stat, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";

const gb = 1024 ** 3;

/** The kernel's unit for block device sizes in bytes, regardless of a device's own sector size. */
const sectorBytes = 512;

/** The sysfs files that trigger a rescan, for SCSI disks and NVMe controllers. */
const rescans = ["rescan", "rescan_controller"];

/**
 * Makes the kernel read a disk's size again.
 * @param root the parent of /sys
 * @returns the size in GB
 * @throws Error when the device cannot be rescanned
 */
export async function rescan(device: string, root = "/"): Promise<number> {
  const block = join(root, "sys/class/block", basename(device));
  for (const name of rescans) {
    const file = join(block, "device", name);
    if (!(await stat(file).catch(() => undefined))) continue;
    await writeFile(file, "1");
    return (Number(await readFile(join(block, "size"), "utf8")) * sectorBytes) / gb;
  }
  throw new Error(`${device} cannot be asked for its new size: ${block}/device has neither ${rescans.join(" nor ")}`);
}
