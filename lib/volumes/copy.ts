import { PassThrough, Readable } from "node:stream";
import type { Member } from "../http/tunnel";
import { retry } from "../poll";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { shellWord } from "../ssh/shell";
import { machineTimeout } from "../ssh/timeouts";

export type Shell = Pick<SshConnection, "exec" | "close">;

/** A slave whose persistent volumes can be read and written. */
export interface VolumeHost extends Member {
  /** The agent's work directory. */
  agentFolder: string;
  connect(): Promise<Shell>;
}

export const agentFolder = "/disk/ssd/data/mesos-agent";

export function overSsh(slave: SshTarget): VolumeHost {
  const { hostname, address } = slave;
  return { hostname, address, agentFolder, connect: () => SshConnection.connect(slave) };
}

/** What identifies a volume on its slave. */
export interface VolumeName {
  role: string;
  persistenceId: string;
}

/** The directory of a volume, quoted for the shell. Mesos writes the slashes of a nested role as spaces. */
export function folderOf(slave: VolumeHost, { role, persistenceId }: VolumeName): string {
  return shellWord(`${slave.agentFolder}/volumes/roles/${role.replaceAll("/", " ")}/${persistenceId}`);
}

/** Volumes cannot move in the cluster's present state, as opposed to a move that failed. */
export class CannotMove extends Error {}

const commandTimeoutMs = 10 * 60_000;

/** A busy or new slave may reject a first attempt. */
const connectTimeoutMs = 30_000;

/** How long an agent may take to create a volume's directory. */
const createTimeoutMs = 60_000;

/** A copy may be as slow as 1 MB/s. Timers overflow after 24 days. */
const transferTimeoutMs = (bytes: number) => Math.min(commandTimeoutMs + Math.ceil(bytes / 1_000), 2 ** 31 - 1);

const tar = "sudo tar --numeric-owner --acls --xattrs --xattrs-include='*'";

/**
 * Prints one SHA-256 of a tree's names, contents and metadata. It does not use tar, so it notices what tar leaves out.
 * File systems place holes differently, so blocks of zeros are skipped. Sockets hold no data, and are not copied.
 */
const checksumProgram = `
import errno, hashlib, os, stat, sys
size = 1 << 20
total, first_names = hashlib.sha256(), {}

def add_content(path, length):
    with open(path, "rb") as file:
        # Reads from the disk, not from the cache that the copy has filled.
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        at = 0
        while at < length:
            try:
                at = os.lseek(file.fileno(), at, os.SEEK_DATA) // size * size
            except OSError as error:
                if error.errno == errno.ENXIO:
                    return
                raise
            block = os.pread(file.fileno(), size, at)
            if block != bytes(len(block)):
                total.update(b"%d:" % at + block)
            at += size

os.chdir(sys.argv[1])
paths = [b"."]
while paths:
    path = paths.pop()
    info = os.lstat(path)
    if stat.S_ISSOCK(info.st_mode):
        continue
    names = sorted(os.listxattr(path, follow_symlinks=False))
    attributes = [(name, os.getxattr(path, name, follow_symlinks=False)) for name in names]
    first_name = first_names.setdefault(info.st_ino, path) if info.st_nlink > 1 else path
    facts = [path, first_name, info.st_mode, info.st_uid, info.st_gid, info.st_rdev, int(info.st_mtime), attributes]
    if stat.S_ISDIR(info.st_mode):
        paths += [os.path.join(path, name) for name in sorted(os.listdir(path))]
    elif stat.S_ISLNK(info.st_mode):
        facts.append(os.readlink(path))
    elif stat.S_ISREG(info.st_mode) and first_name == path:
        facts.append(info.st_size)
        add_content(path, info.st_size)
    total.update(ascii(facts).encode())
print(total.hexdigest())
`;

/** A copy whose preconditions hold. */
export interface PreparedCopy {
  /** Copies and verifies the volumes. Nothing may write to them meanwhile. */
  run(progress: (message: string) => void): Promise<void>;
}

const megabytes = (bytes: number) => `${Math.ceil(bytes / 2 ** 20)} MB`;

/**
 * Connects to both slaves and checks that the copy can succeed, so that `work` stops no task in vain. The data passes
 * through this process, because slaves have no credentials for each other.
 * @param volumes each `to` is a new, empty volume
 * @throws CannotMove when the target's disk is too small
 */
export async function withVolumeCopy<T>(
  source: VolumeHost,
  target: VolumeHost,
  volumes: readonly { from: VolumeName; to: VolumeName }[],
  work: (copy: PreparedCopy) => Promise<T>,
): Promise<T> {
  const folders = volumes.map(({ from, to }) => ({ from: folderOf(source, from), to: folderOf(target, to) }));
  const shells: Shell[] = [];
  const open = async (slave: VolumeHost) => {
    const shell = await retry(() => slave.connect(), {
      timeoutMs: machineTimeout(connectTimeoutMs),
      intervalMs: 2_000,
    });
    shells.push(shell);
    const python = await shell.exec("command -v python3 || true", commandTimeoutMs);
    if (python === "")
      throw new Error(`${slave.hostname} needs python3 to verify the copy: sudo apt-get install python3`);
    return shell;
  };
  try {
    const [reader, writer] = [await open(source), await open(target)];
    const bytes = await assertFits(reader, writer, target, folders);
    const timeoutMs = transferTimeoutMs(bytes);
    return await work({
      async run(progress) {
        progress(`copying ${megabytes(bytes)} to ${target.hostname}`);
        for (const { from, to } of folders) {
          const archive = new PassThrough();
          await Promise.all([
            reader.exec(`${tar} --create --format=posix --sparse -C ${from} .`, timeoutMs, undefined, archive),
            writer.exec(`${tar} --extract --same-permissions -C ${to} && sudo sync -f ${to}`, timeoutMs, archive),
          ]);
        }
        progress("verifying the copy");
        for (const { from, to } of folders) {
          const checksum = (shell: Shell, folder: string) =>
            shell.exec(`sudo python3 - ${folder}`, timeoutMs, Readable.from([checksumProgram]));
          const [original, copy] = await Promise.all([checksum(reader, from), checksum(writer, to)]);
          if (original === copy && /^[0-9a-f]{64}\n$/.test(copy)) continue;
          throw new Error(
            `the copy on ${target.hostname} differs from the original on ${source.hostname}. Check both disks, and that nothing writes to ${from}`,
          );
        }
      },
    });
  } finally {
    for (const shell of shells) shell.close();
  }
}

/** Mesos does not enforce a volume's size, so its reservation proves nothing. @returns the bytes to copy */
async function assertFits(
  reader: Shell,
  writer: Shell,
  target: Member,
  folders: readonly { from: string; to: string }[],
): Promise<number> {
  const [from, to] = [folders.map((each) => each.from).join(" "), folders.map((each) => each.to).join(" ")];
  const lastNumber = (output: string) => Number.parseInt(output.trim().split("\n").at(-1) ?? "", 10);
  // A running task may delete files while du reads them, which fails du but leaves its total usable.
  const usage = `sudo ls -d ${from} >/dev/null && { sudo du -scB1 ${from} || true; }`;
  const needed = lastNumber(await reader.exec(usage, commandTimeoutMs));
  const available = () => writer.exec(`sudo df -B1 --output=avail ${to}`, commandTimeoutMs);
  const retryIf = ({ message }: Error) => message.includes("exited with code 1:");
  const free = lastNumber(
    await retry(available, { timeoutMs: machineTimeout(createTimeoutMs), intervalMs: 250, retryIf }),
  );
  if (needed <= free) return needed;
  throw new CannotMove(
    `${target.hostname} has ${Math.floor(free / 2 ** 20)} MB of disk space free, and the data needs ${megabytes(needed)}. Free some space there, or choose another slave with \`drover volumes move --to\``,
  );
}
