import { retry } from "@drover/lib/poll";
import { say } from "../terminal/progress";
import { tryExec } from "./exec";
import { execAsRoot } from "./root";

const minuteMs = 60_000;

/** Runs apt-get, and retries while its lock is held. Hosts often run unattended upgrades after they boot. */
async function aptGet(timeoutMs: number, command: string, args: readonly string[]): Promise<void> {
  const run = () =>
    execAsRoot("env", ["DEBIAN_FRONTEND=noninteractive", "apt-get", command, "-q", ...args], { timeoutMs });
  const retryIf = ({ message }: Error) => {
    const isLocked = message.includes("Could not get lock");
    if (isLocked) say("waiting for another apt-get to finish");
    return isLocked;
  };
  await retry(run, { timeoutMs, intervalMs: 3_000, retryIf });
}

/**
 * Installs packages with apt-get.
 * @param what names the software in the error on a host without apt-get
 * @param recommended whether to install recommended packages too
 */
export async function installPackages(
  what: string,
  packages: readonly string[],
  recommended: "with recommended" | "only these",
): Promise<void> {
  if ((await tryExec("apt-get", ["--version"])) === undefined) {
    throw new Error(`${what} is missing, and this host has no apt-get. Install it, then run the command again.`);
  }
  await aptGet(5 * minuteMs, "update", []);
  const options = recommended === "only these" ? ["--no-install-recommends"] : [];
  await aptGet(10 * minuteMs, "install", ["-y", ...options, ...packages]);
}
