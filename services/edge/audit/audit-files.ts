import { randomUUID } from "node:crypto";
import {
  appendFile,
  mkdir,
  open,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  stat,
  symlink,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { ownAuditFile } from "@drover/lib/auth-api";
import { letWorkersWrite } from "../haproxy/worker-access";

/** The maximum size of one replication request. */
const partBytes = 1024 * 1024;

/** Longer than any line. */
const tailBytes = 64 * 1024;

/** A file can be deleted between listing and reading it. */
function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}

export const isLogName = (name: string) => /^[0-9a-f-]{36}\.log$/.test(name);

/**
 * One machine's audit log: the file that its proxy writes, and replicas of the files from every other core data disk
 * that ever existed. Each file has one writer and is append-only, so the longest replica is the most recent.
 */
export class AuditFiles {
  private constructor(
    private readonly dir: string,
    /** The name of the file that this machine's proxy writes. */
    public own: string,
  ) {}

  static async open(dir: string): Promise<AuditFiles> {
    await mkdir(dir, { recursive: true });
    const link = join(dir, ownAuditFile);
    const own = await readlink(link).catch(async () => {
      const name = `${randomUUID()}.log`;
      await symlink(name, link);
      return name;
    });
    await appendFile(link, "", { mode: 0o600 });
    await letWorkersWrite(link);
    return new AuditFiles(dir, own);
  }

  /** File sizes by name. */
  async sizes(): Promise<Map<string, number>> {
    const names = (await readdir(this.dir)).filter(isLogName);
    const found = await Promise.all(names.map((name) => stat(this.path(name)).catch(ignoreMissing)));
    return new Map(names.flatMap((name, index) => (found[index] ? [[name, found[index].size] as const] : [])));
  }

  /**
   * Points the proxy, which opens the link for every line, to a new file.
   * A request that spans the switch has no status.
   */
  async rotate(): Promise<void> {
    const name = `${randomUUID()}.log`;
    const link = this.path(ownAuditFile);
    await appendFile(this.path(name), "", { mode: 0o600 });
    await letWorkersWrite(this.path(name));
    await rm(`${link}.new`, { force: true });
    await symlink(name, `${link}.new`);
    await rename(`${link}.new`, link);
    this.own = name;
  }

  /** The time of a file's last request, or 0 if it has none. */
  async lastEntryMs(name: string, size: number): Promise<number> {
    const tail = String(await this.part(name, Math.max(0, size - tailBytes)));
    return Number([...tail.matchAll(/"ms":(\d+)/g)].at(-1)?.[1] ?? 0);
  }

  /** Deletes a file, and records its size so that it is not replicated back. */
  async delete(name: string, size: number): Promise<void> {
    await writeFile(`${this.path(name)}.deleted`, String(size));
    await rm(this.path(name));
  }

  /** The size that a file had when it was deleted here, or 0. */
  async deletedSize(name: string): Promise<number> {
    return Number(await readFile(`${this.path(name)}.deleted`, "utf8").catch(ignoreMissing)) || 0;
  }

  /** Reads part of a file and syncs it, so that a replica is never ahead of its original after a power loss. */
  async part(name: string, from: number): Promise<Buffer> {
    const file = await open(this.path(name));
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(partBytes), 0, partBytes, from);
      await file.datasync();
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  }

  /** Writes part of a replica at its offset, so receiving it from two peers is harmless. @returns the end offset */
  async put(name: string, from: number, part: Buffer): Promise<number> {
    await appendFile(this.path(name), "", { mode: 0o600 });
    const file = await open(this.path(name), "r+");
    try {
      // The replica was deleted during the copy, which must not leave a gap.
      const { size } = await file.stat();
      if (from > size) return size;
      const { bytesWritten } = await file.write(part, 0, part.length, from);
      await file.datasync();
      return from + bytesWritten;
    } finally {
      await file.close();
    }
  }

  async lines(name: string): Promise<AsyncIterable<string> | string[]> {
    const file = await open(this.path(name)).catch(ignoreMissing);
    return file ? file.readLines()[Symbol.asyncIterator]() : [];
  }

  private path(name: string): string {
    return join(this.dir, name);
  }
}
