import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { processStatus } from "../host/processes";
import { say } from "../terminal/progress";
import { backendFolder, projectName } from "./backend";

/** The holder of a lock, as all backends but Pulumi Cloud record it. */
export interface Lock {
  pid: number;
  username: string;
  hostname: string;
  timestamp: string;
}

function filesIn(...path: string[]): string[] {
  const backend = backendFolder();
  if (backend === undefined) return [];
  const folder = join(backend, ".pulumi", ...path);
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

/** True when no Pulumi CLI has this process id: the process is gone, is a zombie, or is another program. */
function hasExited(pid: number): boolean {
  const status = processStatus(pid);
  if (status) return status.name !== "pulumi" || status.isZombie;
  // Other users' processes may be hidden.
  try {
    return !process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** Undefined when the lock was released meanwhile. */
function readLock(file: string): Lock | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Lock;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new Error(`cannot read the lock ${file}: ${(error as Error).message}. If no update is running, delete it.`);
  }
}

export const describeHolder = ({ pid, username, hostname, timestamp }: Lock): string =>
  `process ${pid} of ${username} on ${hostname}, since ${timestamp}`;

/** Whether the holder still runs; undefined when it is on another host. */
export const isHolderRunning = (lock: Lock): boolean | undefined =>
  lock.hostname === hostname() ? !hasExited(lock.pid) : undefined;

/** The locks of a stack in a file backend; empty for other backends. */
export function fileLocks(stack: string): (Lock & { file: string })[] {
  return filesIn("locks", "organization", projectName(), stack)
    .filter((file) => file.endsWith(".json"))
    .flatMap((file) => {
      const lock = readLock(file);
      return lock ? [{ ...lock, file }] : [];
    });
}

/**
 * Removes the locks of updates that were killed on this host. Other kinds of backend report their locks themselves.
 * @throws Error, before removing any lock, when a process that may be alive holds one
 */
export function removeStaleLocks(stack: string): void {
  const locks = fileLocks(stack);
  const live = locks.find((lock) => isHolderRunning(lock) !== false);
  if (live) {
    throw new Error(
      `another update of ${stack} is running: ${describeHolder(live)}. Wait for it. If it was killed, run \`drover unlock ${stack}\`.`,
    );
  }
  for (const { file, pid, timestamp } of locks) {
    for (const each of [file, `${file}.attrs`]) rmSync(each, { force: true });
    say(`${stack}: removed the lock of an update that was killed (process ${pid}, ${timestamp})`);
  }
}

/** Temporary copies of the state. The backend writes one and renames it, so a killed update can leave one behind. */
export function partialStateFiles(stack: string): string[] {
  return filesIn("stacks", projectName()).filter((file) => file.includes(`/${stack}.json.`) && file.endsWith(".tmp"));
}
