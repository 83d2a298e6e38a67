import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { poll } from "@drover/lib/poll";

const timeoutMinutes = 30;

/** Binds an abstract Unix socket. The kernel gives its name to one process, and frees it when that process dies. */
export async function tryLock(prefix: string, name: string): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  server.listen(`\0${prefix}-${createHash("sha256").update(name).digest("hex")}`);
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return undefined;
    throw error;
  }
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
