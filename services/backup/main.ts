import { setTimeout as delay } from "node:timers/promises";
import { backupTimeoutMs } from "@drover/lib/backup/backup-id";
import { displayLocation } from "@drover/lib/backup/restic";
import { backupAddress } from "@drover/lib/backup/status";
import { metricsHandler } from "@drover/lib/http/metrics";
import { HttpError, json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { poll } from "@drover/lib/poll";
import { onStopSignal } from "@drover/lib/service";
import { backupJob } from "./job";
import { backupMetrics } from "./metrics";
import { Scheduler } from "./scheduler";
import { readSettings } from "./settings";
import { BackupStore } from "./store";

const checkIntervalMs = 3_000;

const stopping = new AbortController();

async function withScheduler(progress: (line: string) => void, work: (scheduler: Scheduler) => Promise<void>) {
  const { settings, zk } = readSettings(process.env);
  const store = new BackupStore(zk, displayLocation(settings.repository));
  const job = backupJob(settings, progress, stopping.signal, process.argv.slice(3));
  try {
    await work(new Scheduler({ store, job, schedule: settings.schedule, machine: settings.core[0]?.hostname ?? "" }));
  } finally {
    await store.close();
  }
}

function serve(): Promise<void> {
  const log = createLogger("backup");
  return withScheduler(
    (line) => log.info(line),
    async (scheduler) => {
      const unavailable = (error: Error): never => {
        throw new HttpError(503, error.message);
      };
      const router = new Router()
        .on("GET", "/health", () => json({}))
        .on("GET", "/status", async () => json(await scheduler.status().catch(unavailable)))
        .on(
          "GET",
          "/metrics",
          metricsHandler(() => scheduler.status().then(backupMetrics, unavailable)),
        );
      await listen(router.handle, backupAddress.port, backupAddress.host);
      log.info("started");
      while (!stopping.signal.aborted) {
        await scheduler.runIfDue().catch((error: Error) => log.error(error.message));
        await delay(checkIntervalMs, undefined, { signal: stopping.signal }).catch(() => {});
      }
    },
  );
}

/** `drover backup` runs `now [data to skip…]` over SSH. The backup goes on if the connection breaks. */
function backUpNow(): Promise<void> {
  process.stdout.on("error", () => {});
  const print = (line: string) => void process.stdout.write(`${line}\n`);
  return withScheduler(print, async (scheduler) => {
    if (await scheduler.runNow()) return;
    print("waiting for the backup that is already running");
    const wait = { timeoutMs: backupTimeoutMs, intervalMs: 1_000, signal: stopping.signal };
    if (!(await poll(() => scheduler.runNow(), wait))) throw new Error("the other backup did not finish");
  });
}

onStopSignal(() => stopping.abort(new Error("the backup service was stopped")));

(process.argv[2] === "now" ? backUpNow() : serve()).then(
  () => process.exit(0),
  (error: Error) => {
    process.stderr.write(`${error.message}\n`);
    process.exit(1);
  },
);
