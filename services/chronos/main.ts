import { createLogger } from "@drover/lib/log";
import { onStopSignal } from "@drover/lib/service";
import { releaseStartUpMemory } from "@drover/lib/start-up-memory";
import { startChronos } from "./chronos";
import { readSettings } from "./settings";

async function main(): Promise<void> {
  const settings = readSettings(process.argv.slice(2), process.env);
  const log = createLogger("chronos");
  releaseStartUpMemory();
  const chronos = await startChronos(settings, log);
  log.info({ port: chronos.port }, "serving");
  onStopSignal((signal) => {
    log.info({ signal }, "shutting down");
    void chronos.close().finally(() => process.exit(0));
  });
}

main().catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
