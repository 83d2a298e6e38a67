import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { hostname, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { root } from "../host/paths";
import { say } from "../terminal/progress";
import { pulumiEnv } from "./pulumi-env";

/** What Pulumi's file backend writes into a lock. */
interface Lock {
  pid: number;
  username: string;
  hostname: string;
  timestamp: string;
}

/** The directory of the backend in use, resolved as Pulumi does; undefined unless it is a file backend. */
export function backendFolder(): string | undefined {
  const path = /^file:\/\/([^?]*)/.exec(pulumiEnv().PULUMI_BACKEND_URL ?? "")?.[1];
  if (path === undefined) return undefined;
  return path.startsWith("~") ? join(userInfo().homedir, path.slice(2)) : resolve(root, path);
}

function filesIn(...path: string[]): string[] {
  const backend = backendFolder();
  if (backend === undefined) return [];
  const folder = join(backend, ".pulumi", ...path);
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

/** True when no Pulumi CLI has this process id: the process is gone, is a zombie, or is another program. */
function hasExited(pid: number): boolean {
  try {
    const [, name, state] = /^\d+ \((.*)\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    return name !== "pulumi" || state === "Z" || state === "X";
  } catch {
    // /proc may hide other users' processes.
    try {
      return !process.kill(pid, 0);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "ESRCH";
    }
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

/**
 * Removes the locks of updates that were killed on this host. Other kinds of backend report their locks themselves.
 * @throws Error, before removing any lock, when a process that may be alive holds one
 */
export function removeStaleLocks(stack: string): void {
  const locks = filesIn("locks", "organization", "drover", stack)
    .filter((file) => file.endsWith(".json"))
    .flatMap((file) => {
      const lock = readLock(file);
      return lock ? [{ ...lock, file }] : [];
    });
  const live = locks.find((lock) => lock.hostname !== hostname() || !hasExited(lock.pid));
  if (live) {
    throw new Error(
      `another update of ${stack} is running: process ${live.pid} of ${live.username} on ${live.hostname}, since ${live.timestamp}. Wait for it, or, if it cannot be alive, run \`pulumi cancel -s ${stack}\`.`,
    );
  }
  for (const { file, pid, timestamp } of locks) {
    for (const each of [file, `${file}.attrs`]) rmSync(each, { force: true });
    say(`${stack}: removed the lock of an update that was killed (process ${pid}, ${timestamp})`);
  }
}

/** Temporary copies of the state. The backend writes one and renames it, so a killed update can leave one behind. */
export function partialStateFiles(stack: string): string[] {
  return filesIn("stacks", "drover").filter((file) => file.includes(`/${stack}.json.`) && file.endsWith(".tmp"));
}
