import { readdir, readFile, realpath } from "node:fs/promises";
import { join } from "node:path";

/** virtio and some SCSI controllers truncate serial numbers to this length. */
const shortLength = 20;

/**
 * The disk whose serial number is the volume's id. Names such as /dev/vdb depend on the order of attachment.
 * @param root the parent of /dev and /sys
 */
export async function diskBySerial(volumeId: string, root = "/"): Promise<string | undefined> {
  const short = volumeId.slice(0, shortLength);
  const scsi = "scsi-0QEMU_QEMU_HARDDISK_";
  const links = [`virtio-${short}`, scsi + volumeId, scsi + short];
  const byId = join(root, "dev/disk/by-id");
  for (const link of await readdir(byId).catch(() => [])) {
    if (links.includes(link)) return realpath(join(byId, link));
  }
  // Without udev's links, read the serial numbers from sysfs.
  const blocks = join(root, "sys/block");
  for (const name of await readdir(blocks).catch(() => [])) {
    const serial = await readFile(join(blocks, name, "serial"), "utf8").catch(() => "");
    if (serial.trim() === short || serial.trim() === volumeId) return join(root, "dev", name);
  }
  return undefined;
}
