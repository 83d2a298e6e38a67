import { realpath } from "node:fs/promises";
import { join } from "node:path";

/** udev's links for SCSI and NVMe. Names such as /dev/sdc depend on the order of attachment. */
const links = ["dev/disk/azure/scsi1/lun", "dev/disk/azure/data/by-lun/"];

/** The data disk at a LUN. @param root the parent of /dev */
export async function diskAtLun(lun: number, root = "/"): Promise<string | undefined> {
  for (const link of links) {
    const found = await realpath(join(root, `${link}${lun}`)).catch(() => undefined);
    if (found) return found;
  }
  return undefined;
}
