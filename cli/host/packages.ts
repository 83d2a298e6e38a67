import { setTimeout as delay } from "node:timers/promises";
import { say } from "../terminal/progress";
import { tryExec } from "./exec";
import { execAsRoot } from "./root";

const minuteMs = 60_000;

/** How often to try again while something else installs packages, as computers do by themselves after their start. */
const lockedMs = 3_000;

/** Runs apt-get, once nothing else does; waits for that for as long as the command may take. */
async function aptGet(limitMs: number, command: string, args: readonly string[]): Promise<void> {
  const end = Date.now() + limitMs;
  for (;;) {
    try {
      await execAsRoot("env", ["DEBIAN_FRONTEND=noninteractive", "apt-get", command, "-q", ...args], { limitMs });
      return;
    } catch (error) {
      if (!(error as Error).message.includes("Could not get lock") || Date.now() > end) throw error;
      say("waiting for another apt-get to end");
      await delay(lockedMs);
    }
  }
}

/**
 * Installs packages of the distribution, which must be Debian or a relative.
 * @param what for the error where there is no apt-get
 * @param recommended whether what they recommend comes, too
 */
export async function installPackages(
  what: string,
  packages: readonly string[],
  recommended: "with recommended" | "only these",
): Promise<void> {
  if ((await tryExec("apt-get", ["--version"])) === undefined) {
    throw new Error(`${what} cannot be found, and there is no apt-get to install it with: install it, and run again.`);
  }
  await aptGet(5 * minuteMs, "update", []);
  const options = recommended === "only these" ? ["--no-install-recommends"] : [];
  await aptGet(10 * minuteMs, "install", ["-y", ...options, ...packages]);
}
