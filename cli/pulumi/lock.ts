import { type HostLock, tryLock } from "../host/mutex";
import { stateDir } from "../host/paths";
import { backendFolder, currentBackend } from "./backend";
import { hasUnsharedRecords, trySyncRecords } from "./shared-records";

/** Stacks that this process has locked: `rotate`, `replace` and `autoscale` call `up` while they hold the lock. */
const held = new Set<string>();

/**
 * Runs a command while no other `drover` on this host changes the stack. Pulumi's lock covers one Pulumi operation only,
 * and two operations that start together can both fail to get it. Afterwards it shares what the command recorded.
 * @throws Error when another command uses the stack with the same state directory or backend
 */
export async function withStackLock<T>(stack: string, work: () => Promise<T>): Promise<T> {
  if (held.has(stack)) return work();
  const locks: HostLock[] = [];
  try {
    for (const scope of [`state ${stateDir}`, `backend ${backendFolder() ?? currentBackend().url}`]) {
      const lock = await tryLock("drover", `${scope}\n${stack}`);
      if (!lock) {
        throw new Error(
          `another update of ${stack} is running: a drover command on this host is changing it. Nothing was changed. Wait for that command to finish.`,
        );
      }
      locks.push(lock);
    }
    held.add(stack);
    return await work().finally(() => hasUnsharedRecords(stack) && trySyncRecords(stack));
  } finally {
    held.delete(stack);
    for (const lock of locks) lock.close();
  }
}
