import { spawn } from "node:child_process";
import { once } from "node:events";
import { json } from "node:stream/consumers";
import type { RegistryCleanUpSettings } from "@drover/lib/registry-clean-up";
import { cleanUp } from "./clean-up";
import { createGateway } from "./gateway";
import { requestCleanUp } from "./request";
import { Storage } from "./storage";

/** Longer than the pauses between the requests of one push. */
const quietMs = 15_000;

/** Runs the registry's own collector, which deletes the blobs that no manifest references. It is safe to kill. */
async function collectBlobs(signal: AbortSignal): Promise<void> {
  const args = ["garbage-collect", "/etc/docker/registry/write.yml"];
  signal.throwIfAborted();
  const child = spawn("docker-registry", args, { stdio: ["ignore", "ignore", "inherit"] });
  const kill = () => child.kill("SIGKILL");
  signal.addEventListener("abort", kill);
  const [code] = await once(child, "close").finally(() => signal.removeEventListener("abort", kill));
  if (code !== 0) throw new Error(`docker-registry garbage-collect exited with code ${code}; see: drover logs docker`);
}

async function main([command, socketPath = ""]: readonly string[]): Promise<void> {
  if (command === "clean-up") {
    const settings = (await json(process.stdin)) as RegistryCleanUpSettings;
    process.stdout.write(await requestCleanUp(settings));
    return;
  }
  const storage = new Storage("/var/lib/registry");
  createGateway({
    socketPath,
    quietMs,
    cleanUp: (request, signal) => cleanUp(storage, request, collectBlobs, signal),
  }).listen(Number(process.env.PORT0));
}

main(process.argv.slice(2)).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
