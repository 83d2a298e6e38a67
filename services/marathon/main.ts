import { createLogger } from "@drover/lib/log";
import { onStopSignal } from "@drover/lib/service";
import { releaseStartUpMemory } from "@drover/lib/start-up-memory";
import { startMarathon } from "./marathon";
import { readSettings } from "./settings";

const shutdownTimeoutMs = 5_000;

async function main(): Promise<void> {
  const { settings, ignored } = readSettings(process.env);
  const log = createLogger("marathon", settings.logging_level);
  releaseStartUpMemory();
  for (const variable of ignored) log.warn({ variable }, "ignoring an unknown variable");
  const exit = (code: number) => {
    // A hanging shutdown must not keep a deposed leader alive.
    setTimeout(() => process.exit(code), shutdownTimeoutMs).unref();
    void marathon.close().finally(() => process.exit(code));
  };
  const marathon = await startMarathon({
    settings,
    log,
    onEnd: (reason) => {
      log.fatal({ reason }, "exiting");
      exit(1);
    },
  });
  onStopSignal((signal) => {
    log.info({ signal }, "shutting down");
    exit(0);
  });
}

main().catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
