import { type FileHandle, open } from "node:fs/promises";

const mib = 1024 ** 2;
const sectorBytes = 512;

/** Both ext4 and xfs keep metadata throughout the start of a device. */
const headMib = 16;

/** Their backup superblocks lie at multiples of this distance, on a device of whole GB. */
const backupEveryMib = 128;
const maxBackups = 256;

const zeroSector = Buffer.alloc(sectorBytes);
const zeroRun = Buffer.alloc(32);

/**
 * Whether something was ever written to a device. A new volume reads as zeros, or as noise when its cloud encrypts it
 * on the hypervisor. File system metadata is neither: its sectors mix values with runs of zeros.
 */
export async function hasTracesOfData(device: string): Promise<boolean> {
  const file = await open(device, "r");
  try {
    for (let index = 0; index < headMib; index++) {
      if (isStructured(await read(file, index * mib, mib))) return true;
    }
    for (let index = 1; index <= maxBackups; index++) {
      if (isStructured(await read(file, index * backupEveryMib * mib, 4096))) return true;
    }
    return false;
  } finally {
    await file.close();
  }
}

function isStructured(bytes: Buffer): boolean {
  for (let start = 0; start < bytes.length; start += sectorBytes) {
    const sector = bytes.subarray(start, start + sectorBytes);
    if (!sector.equals(zeroSector) && sector.includes(zeroRun)) return true;
  }
  return false;
}

/** Offset of `sb_inprogress` in the xfs superblock. */
const xfsInProgressAt = 126;

/** Whether mkfs.xfs was interrupted. It writes the signature first, flagged as in progress; mke2fs writes it last. */
export async function isUnfinishedXfs(device: string): Promise<boolean> {
  const file = await open(device, "r");
  try {
    const superblock = await read(file, 0, sectorBytes);
    return superblock.toString("latin1", 0, 4) === "XFSB" && superblock[xfsInProgressAt] !== 0;
  } finally {
    await file.close();
  }
}

/** Returns fewer bytes at the end of the device. */
async function read(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}
