import { existsSync, mkdirSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { dockerInfo } from "../host/docker-info";
import { tryExec } from "../host/exec";
import { installPackages } from "../host/packages";
import { stateDir } from "../host/paths";
import { execAsRoot } from "../host/root";
import type { Step } from "./step";

/** How long a dockerd that has just been started may take to answer. */
const startLimitSeconds = 60;

/** What an engine does when it is spoken to, wherever DOCKER_HOST or the default socket points. */
type Answer = "answers" | "forbids" | "silent";

async function ask(): Promise<Answer> {
  try {
    await dockerInfo();
    return "answers";
  } catch (error) {
    return /permission denied/i.test((error as Error).message) ? "forbids" : "silent";
  }
}

/** Starts dockerd by the service manager, or, where there is none, as a process that outlives this one. Gives its log. */
async function start(): Promise<string> {
  // Not `systemctl is-system-running`, which fails as soon as any one unit has.
  if (existsSync("/run/systemd/system")) {
    await execAsRoot("systemctl", ["start", "docker"], { limitMs: 60_000 });
    return "journalctl -u docker";
  }
  mkdirSync(stateDir, { recursive: true });
  const log = join(stateDir, "dockerd.log");
  await execAsRoot("sh", ["-c", 'setsid dockerd >>"$1" 2>&1 </dev/null &', "sh", log], { limitMs: 10_000 });
  return log;
}

/** A Docker engine that answers. One that is there is never restarted or reconfigured. */
export const dockerEngine: Step = {
  name: "Docker engine",
  limitMinutes: 10,
  check: async () => (await ask()) === "answers",
  async apply(note) {
    if (process.env.DOCKER_HOST) {
      throw new Error(
        `no Docker daemon answers at DOCKER_HOST=${process.env.DOCKER_HOST}: start it, or unset DOCKER_HOST to use the local one.`,
      );
    }
    if ((await tryExec("sh", ["-c", "command -v dockerd"])) === undefined) {
      note("installing docker.io from the distribution's packages");
      await installPackages("a Docker engine", ["docker.io"], "with recommended");
    }
    let answer = await ask();
    let log = "";
    if (answer === "silent") {
      note("starting dockerd");
      log = await start();
    }
    const until = Date.now() + startLimitSeconds * 1000;
    while (answer !== "answers") {
      if (answer === "forbids") {
        const user = userInfo().username;
        throw new Error(
          `Docker runs, but ${user} may not use it: \`sudo usermod -aG docker ${user}\`, then log in again, or run this command by \`sg docker -c "npm run up"\`.`,
        );
      }
      if (Date.now() > until) {
        throw new Error(`dockerd does not answer after ${startLimitSeconds} s; its log: ${log}`);
      }
      await delay(250);
      answer = await ask();
    }
  },
};
