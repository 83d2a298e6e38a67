import { randomUUID } from "node:crypto";
import { appendFile, mkdir, open, readdir, readlink, stat, symlink } from "node:fs/promises";
import { join } from "node:path";
import { ownAuditFile } from "@drover/lib/auth-api";
import { letWorkersWrite } from "../haproxy/worker-access";

/** The maximum size of one replication request. */
const partBytes = 1024 * 1024;

export const isLogName = (name: string) => /^[0-9a-f-]{36}\.log$/.test(name);

/**
 * One machine's audit log: the file that its proxy writes, and replicas of the files from every other core data disk
 * that ever existed. Each file has one writer and is append-only, so the longest replica is the most recent.
 */
export class AuditFiles {
  private constructor(
    private readonly dir: string,
    /** The name of the file that this machine's proxy writes. */
    readonly own: string,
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
    return new Map(await Promise.all(names.map(async (name) => [name, (await stat(this.path(name))).size] as const)));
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
      const { bytesWritten } = await file.write(part, 0, part.length, from);
      await file.datasync();
      return from + bytesWritten;
    } finally {
      await file.close();
    }
  }

  async lines(name: string): Promise<AsyncIterable<string>> {
    return (await open(this.path(name))).readLines()[Symbol.asyncIterator]();
  }

  private path(name: string): string {
    return join(this.dir, name);
  }
}
