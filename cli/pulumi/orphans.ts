import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { connect } from "node:net";
import { basename } from "node:path";
import { root } from "../host/paths";

const connectTimeoutMs = 1_000;

/** True when nothing listens at the address. A slow engine on a busy host is not gone. */
function isRefused(address: string): Promise<boolean> {
  const [host = "", port = ""] = address.split(":");
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port), timeout: connectTimeoutMs });
    const done = (refused: boolean) => {
      socket.destroy();
      resolve(refused);
    };
    socket.on("connect", () => done(false));
    socket.on("timeout", () => done(false));
    socket.on("error", (error: NodeJS.ErrnoException) => done(error.code === "ECONNREFUSED"));
  });
}

/** A process's command line; empty if it has exited. */
function argsOf(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8")
      .split("\0")
      .filter((arg) => arg !== "");
  } catch {
    return [];
  }
}

/** Whether a process is a language host or a plugin that Pulumi started for this checkout. */
function isStartedHere(pid: string, args: readonly string[]): boolean {
  const program = basename(args[0] ?? "");
  if (program === "pulumi-language-nodejs") return args.includes(`-root=${root}`);
  try {
    return program.startsWith("pulumi-resource-") && readlinkSync(`/proc/${pid}/cwd`) === root;
  } catch {
    return false;
  }
}

/** This checkout's language hosts and plugins whose Pulumi CLI was killed. Their last argument is its address. */
export async function findOrphans(): Promise<number[]> {
  const orphans: number[] = [];
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const args = argsOf(pid);
    const address = args.at(-1) ?? "";
    if (!/^127\.0\.0\.1:\d+$/.test(address) || !isStartedHere(pid, args)) continue;
    if (await isRefused(address)) orphans.push(Number(pid));
  }
  return orphans;
}

export async function stopOrphans(): Promise<void> {
  for (const pid of await findOrphans()) {
    try {
      process.kill(pid);
    } catch {
      // It has exited meanwhile, or belongs to another user.
    }
  }
}
