import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { stateDir } from "../host/paths";
import { backendFolder, currentBackend } from "./backend";
import { hasUnsharedRecords, trySyncRecords } from "./shared-records";

/** Stacks that this process has locked: `rotate`, `replace` and `autoscale` call `up` while they hold the lock. */
const held = new Set<string>();

/** Binds an abstract Unix socket. The kernel gives a name to one process only, and frees it when that process dies. */
async function bind(stack: string, scope: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).unref();
  server.listen(`\0drover-${createHash("sha256").update(`${scope}\n${stack}`).digest("hex")}`);
  await once(server, "listening").catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    throw new Error(
      `another update of ${stack} is running: a drover command on this host is changing it. Nothing was changed. Wait for that command to finish.`,
    );
  });
  return server;
}

/**
 * Runs a command while no other `drover` on this host changes the stack. Pulumi's lock covers one Pulumi operation only,
 * and two operations that start together can both fail to get it. Afterwards it shares what the command recorded.
 * @throws Error when another command uses the stack with the same state directory or backend
 */
export async function withStackLock<T>(stack: string, work: () => Promise<T>): Promise<T> {
  if (held.has(stack)) return work();
  const servers: Server[] = [];
  try {
    for (const scope of [`state ${stateDir}`, `backend ${backendFolder() ?? currentBackend().url}`]) {
      servers.push(await bind(stack, scope));
    }
    held.add(stack);
    return await work().finally(() => hasUnsharedRecords(stack) && trySyncRecords(stack));
  } finally {
    held.delete(stack);
    for (const server of servers) server.close();
  }
}
