import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";

// Linux is read through /proc, because a minimal system has no `ps`. macOS has only `ps`.

export interface ProcessStatus {
  /** The program's file name. */
  name: string;
  isZombie: boolean;
  /** Distinguishes the process from a later one with the same id. */
  startedAt: string;
}

function ps(...args: string[]): string {
  // The start time is printed in the caller's language and time zone.
  const env = { ...process.env, LC_ALL: "C", TZ: "UTC" };
  const { stdout, error } = spawnSync("ps", args, { env, encoding: "utf8", timeout: 30_000, maxBuffer: 2 ** 26 });
  if (error) throw new Error(`cannot list this host's processes: ${error.message}`);
  return stdout;
}

/** Empty if the process has exited. */
function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}

/** Undefined if there is no such process, or if it is hidden from this user. */
export function processStatus(pid: number): ProcessStatus | undefined {
  if (process.platform === "linux") {
    const [, name, state, startedAt = ""] = /^\d+ \((.*)\) (\w)(?: \S+){18} (\d+)/s.exec(readProc(pid, "stat")) ?? [];
    return name === undefined ? undefined : { name, isZombie: state === "Z" || state === "X", startedAt };
  }
  const printed = ps("-ww", "-o", "state=", "-o", "lstart=", "-o", "comm=", "-p", String(pid));
  const [, state, startedAt = "", path = ""] = /^\s*(\w)\S*\s+(.+? \d{4})\s+(.*)$/m.exec(printed) ?? [];
  return state === undefined ? undefined : { name: basename(path.trim()), isZombie: state === "Z", startedAt };
}

/** The command line of every process by its id, with spaces between the arguments. */
export function commandLines(): Map<number, string> {
  if (process.platform === "linux") {
    const pids = readdirSync("/proc").map(Number).filter(Boolean);
    return new Map(pids.map((pid) => [pid, readProc(pid, "cmdline").replaceAll("\0", " ").trim()]));
  }
  const lines = ps("-A", "-ww", "-o", "pid=", "-o", "args=").matchAll(/^ *(\d+) +(.*)$/gm);
  return new Map([...lines].map(([, pid, line = ""]) => [Number(pid), line.trim()]));
}
