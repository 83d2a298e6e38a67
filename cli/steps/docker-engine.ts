import { existsSync, mkdirSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { poll } from "@drover/lib/poll";
import { dockerContext, dockerInfo, isDefaultEndpoint } from "../../operations/docker/host-engine";
import { tryExec } from "../host/exec";
import { installPackages } from "../host/packages";
import { stateDir } from "../host/paths";
import { execAsRoot } from "../host/root";
import type { SetUpStep } from "./step";

/** How long a starting dockerd may take to respond. */
const startTimeoutSeconds = 60;

type EngineStatus = "ready" | "forbidden" | "unreachable";

async function probe(): Promise<EngineStatus> {
  try {
    await dockerInfo();
    return "ready";
  } catch (error) {
    return /permission denied/i.test((error as Error).message) ? "forbidden" : "unreachable";
  }
}

/** Starts dockerd through systemd, or else as a detached process. @returns where its log is */
async function start(): Promise<string> {
  // Not `systemctl is-system-running`, which fails if any unit has failed.
  if (existsSync("/run/systemd/system")) {
    await execAsRoot("systemctl", ["start", "docker"], { timeoutMs: 60_000 });
    return "journalctl -u docker";
  }
  mkdirSync(stateDir, { recursive: true });
  const log = join(stateDir, "dockerd.log");
  await execAsRoot("sh", ["-c", 'setsid dockerd >>"$1" 2>&1 </dev/null &', "sh", log], { timeoutMs: 10_000 });
  return log;
}

/** @throws Error unless the engine that does not respond is the host's default one, which Drover can install and start */
async function assertEngineIsOurs(): Promise<void> {
  const context = await dockerContext().catch(() => undefined);
  const cause = await dockerInfo().then(
    () => "",
    ({ message }: Error) => `\n${message}`,
  );
  if (process.env.DOCKER_HOST) {
    throw new Error(
      `no Docker daemon answers at DOCKER_HOST=${process.env.DOCKER_HOST}: start it, or unset DOCKER_HOST to use the local one.${cause}`,
    );
  }
  if (context && !isDefaultEndpoint(context.endpoint)) {
    throw new Error(
      `no Docker daemon answers at ${context.endpoint}, the context ${context.name}: start it, or choose another with \`docker context use\`.${cause}`,
    );
  }
  if (process.platform === "linux") return;
  throw new Error(
    `building images needs a Docker engine, and none answers. Start Docker Desktop or Colima, or set DOCKER_HOST=ssh://<user>@<Linux machine>.${cause}`,
  );
}

/** A running Docker engine. An existing one is never restarted or reconfigured. */
export const dockerEngine: SetUpStep = {
  name: "Docker engine",
  limitMinutes: 10,
  check: async () => (await probe()) === "ready",
  async apply(note) {
    await assertEngineIsOurs();
    if ((await tryExec("sh", ["-c", "command -v dockerd"])) === undefined) {
      note("installing docker.io from the distribution's packages");
      await installPackages("a Docker engine", ["docker.io"], "with recommended");
    }
    let log = "";
    if ((await probe()) === "unreachable") {
      note("starting dockerd");
      log = await start();
    }
    const responds = async () => (await probe()) !== "unreachable";
    if (!(await poll(responds, { timeoutMs: startTimeoutSeconds * 1000, intervalMs: 250 }))) {
      throw new Error(`dockerd does not answer after ${startTimeoutSeconds} s. Its log: ${log}`);
    }
    if ((await probe()) === "forbidden") {
      const user = userInfo().username;
      throw new Error(
        `Docker runs, but ${user} may not use it. Run \`sudo usermod -aG docker ${user}\`, then log in again.`,
      );
    }
  },
};
