import { connect } from "node:net";
import { join } from "node:path";
import { pulumiHome, root } from "../host/paths";
import { commandLines } from "../host/processes";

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

/** Whether a command line is of a language host or a plugin that Pulumi started for this checkout. */
function isStartedHere(line: string): boolean {
  if (line.startsWith(`${join(pulumiHome, "plugins")}/`)) return true;
  return /(^|\/)pulumi-language-nodejs /.test(line) && line.includes(` -root=${root} `);
}

/** This checkout's language hosts and plugins whose Pulumi CLI was killed. Their last argument is its address. */
export async function findOrphans(): Promise<number[]> {
  const orphans: number[] = [];
  for (const [pid, line] of commandLines()) {
    const address = / (127\.0\.0\.1:\d+)$/.exec(line)?.[1];
    if (address && isStartedHere(line) && (await isRefused(address))) orphans.push(pid);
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
