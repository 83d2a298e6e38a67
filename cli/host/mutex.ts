import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { poll } from "@drover/lib/poll";
import { checkPlatform } from "./platform";
import { processStatus } from "./processes";

const timeoutMinutes = 30;

/** A lock on this host. It is also released when its process dies. */
export interface HostLock {
  close(): void;
}

/** @returns undefined if the lock is held, even by this process */
export async function tryLock(prefix: string, name: string): Promise<HostLock | undefined> {
  checkPlatform();
  const id = `${prefix}-${createHash("sha256").update(name).digest("hex")}`;
  // Not in TMPDIR, which differs between the sessions of one user.
  return process.platform === "linux" ? bindSocket(id) : claimFolder(`/tmp/${id}-${process.getuid?.()}`);
}

/** Only Linux has abstract sockets. The kernel gives a name to one process, and frees it when that process dies. */
async function bindSocket(id: string): Promise<HostLock | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  server.listen(`\0${id}`);
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return undefined;
    throw error;
  }
}

/** Names a process for as long as it lives. */
function holderName(pid: number): string | undefined {
  const status = processStatus(pid);
  return status && !status.isZombie ? `${pid} ${status.startedAt}` : undefined;
}

/** @returns false if it failed because the folder is missing or not empty */
function attempt(operation: () => void): boolean {
  try {
    operation();
    return true;
  } catch (error) {
    if (["ENOENT", "ENOTEMPTY", "EEXIST"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  }
}

/**
 * The lock is a folder with one file, which is named after the holder. Renaming a folder replaces only an empty one, so
 * one contender wins. Deleting a dead holder's file cannot affect a later holder, whose file has another name.
 */
function claimFolder(folder: string): HostLock | undefined {
  attempt(() => {
    for (const holder of readdirSync(folder)) {
      if (holderName(Number.parseInt(holder, 10)) !== holder) rmSync(join(folder, holder), { force: true });
    }
  });
  const own = holderName(process.pid);
  if (own === undefined) throw new Error("cannot take a lock, because `ps` does not list this process");
  const candidate = mkdtempSync(`${folder}-`);
  try {
    writeFileSync(join(candidate, own), "");
    if (!attempt(() => renameSync(candidate, folder))) return undefined;
  } finally {
    rmSync(candidate, { recursive: true, force: true });
  }
  return {
    close() {
      rmSync(join(folder, own), { force: true });
      attempt(() => rmdirSync(folder));
    },
  };
}

/**
 * Runs `work` while no other process on this host works on `name`. Projects share a Docker engine and a cache.
 * @param name what is worked on; it appears in messages
 */
export async function exclusively<T>(name: string, note: (text: string) => void, work: () => Promise<T>): Promise<T> {
  let lock = await tryLock("drover-mutex", name);
  if (!lock) note(`waiting for another process that prepares ${name}`);
  lock ??= await poll(() => tryLock("drover-mutex", name), { timeoutMs: timeoutMinutes * 60_000, intervalMs: 250 });
  if (!lock) throw new Error(`another process is still preparing ${name} after ${timeoutMinutes} min`);
  try {
    return await work();
  } finally {
    lock.close();
  }
}
