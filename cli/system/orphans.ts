import { readdirSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { root } from "./paths";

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

/** The arguments that a process was started with; none when it has ended meanwhile. */
function argsOf(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8")
      .split("\0")
      .filter((arg) => arg !== "");
  } catch {
    return [];
  }
}

/** This checkout's language hosts whose Pulumi CLI was killed. They check for their CLI only every 5 minutes. */
export async function findOrphans(): Promise<number[]> {
  const orphans: number[] = [];
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const args = argsOf(pid);
    if (!args[0]?.endsWith("/pulumi-language-nodejs") || !args.includes(`-root=${root}`)) continue;
    if (await isRefused(args.at(-1) ?? "")) orphans.push(Number(pid));
  }
  return orphans;
}

export async function endOrphans(): Promise<void> {
  for (const pid of await findOrphans()) {
    try {
      process.kill(pid);
    } catch {
      // It has exited meanwhile, or belongs to another user.
    }
  }
}
