import { readdir, readFile, readlink } from "node:fs/promises";

/** One line of a mountinfo file. */
export interface MountEntry {
  /** `major:minor` of the device. */
  device: string;
  /** The directory of the file system that is mounted; `/` for all of it. */
  root: string;
  mountPoint: string;
}

/** Parses mountinfo, proc_pid_mountinfo(5): fields 3 to 5; blanks and backslashes in paths are octal escapes. */
export function parseMountInfo(text: string): MountEntry[] {
  return text
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const fields = line.split(" ");
      const mountPoint = (fields[4] ?? "").replace(/\\([0-7]{3})/g, (_, octal) =>
        String.fromCharCode(Number.parseInt(octal, 8)),
      );
      return { device: fields[2] ?? "", root: fields[3] ?? "", mountPoint };
    });
}

/** Size of a block device in sectors. @param device `major:minor` */
export async function sectorsOf(device: string): Promise<number> {
  return Number(await readFile(`/sys/dev/block/${device}/size`, "utf8"));
}

/** The mounts in this process's mount namespace. */
export async function ownMounts(): Promise<MountEntry[]> {
  return parseMountInfo(await readFile("/proc/self/mountinfo", "utf8"));
}

/**
 * Processes that have a matching mount. Those in the machine's own mount namespace never count: during `docker cp`,
 * Docker mounts a container's volumes there.
 */
export async function processesWith(matches: (mount: MountEntry) => boolean): Promise<number[]> {
  const verdicts = new Map([[await readlink("/proc/1/ns/mnt").catch(() => ""), false]]);
  const users: number[] = [];
  for (const entry of await readdir("/proc")) {
    if (!/^\d+$/.test(entry)) continue;
    try {
      const namespace = await readlink(`/proc/${entry}/ns/mnt`);
      let uses = verdicts.get(namespace);
      if (uses === undefined) {
        const mounts = parseMountInfo(await readFile(`/proc/${entry}/mountinfo`, "utf8"));
        uses = mounts.some(matches);
        verdicts.set(namespace, uses);
      }
      if (uses) users.push(Number(entry));
    } catch {
      // The process has exited meanwhile.
    }
  }
  return users;
}
