import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { blockStoreFolder } from "@drover/lib/block-volume";
import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { metricsHandler } from "@drover/lib/http/metrics";
import { listen } from "@drover/lib/http/server";
import { createLogger, type Logger } from "@drover/lib/log";
import { failService, onStopSignal } from "@drover/lib/service";
import { releaseStartUpMemory } from "@drover/lib/start-up-memory";
import { LoopBackend } from "./cloud/loop/loop-backend";
import { storeCommand } from "./cloud/loop/store-command";
import { openBackend } from "./cloud/open-backend";
import { ask, controlApi } from "./control";
import { dockerEngine } from "./docker-engine";
import { Driver } from "./driver";
import { ownMounts } from "./kernel/mount-table";
import { Leases } from "./lease/leases";
import { fenceAfter } from "./lease/timing";
import { LocalVolume } from "./local-volume";
import { containerUsage } from "./metrics/container-usage";
import { processUsage } from "./metrics/process-usage";
import { slaveMetrics } from "./metrics/slave-metrics";
import { pluginApi } from "./plugin/api";
import { pluginNames, VolumeOwners } from "./plugin/names";
import { listenOnSocket } from "./plugin/socket";
import { reportApi } from "./report";
import { readSettings, type Settings } from "./settings";
import { probeSharedVolume } from "./shared-volume";

const retryMs = 5_000;

/** Names of the volumes that are mounted on this machine. */
async function mountedIn(folder: string): Promise<string[]> {
  const mounts = new Set((await ownMounts()).map(({ mountPoint }) => mountPoint));
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => mounts.has(join(folder, name)));
}

async function serve(settings: Settings, log: Logger): Promise<void> {
  const { graceMs, slave, zookeeper } = settings;
  const backend = await openBackend(settings);
  const onLost = (name: string, cutAtMs: number): Promise<void> => driver.fence(name, cutAtMs);
  const leases = new Leases({ zookeeper, slave, graceMs, onLost, log });
  const containers = dockerEngine(settings.dockerSocket);
  const local = (name: string) => new LocalVolume(name, settings.folder, containers, log);
  const driver: Driver = new Driver({ backend, leases, local, graceMs, log });
  leases.start();
  await driver.recoverMounts(await mountedIn(settings.folder), graceMs * (1 - fenceAfter));
  const owners = new VolumeOwners();
  for (const name of pluginNames) {
    const plugin = pluginApi({ name, owners, driver, defaultSizeGb: settings.defaultSizeGb, log });
    await listenOnSocket(plugin.handle, join(settings.pluginFolder, `${name}.sock`));
  }
  await listenOnSocket(controlApi(driver, settings.defaultSizeGb).handle, settings.controlSocket);
  const metrics = slaveMetrics(
    {
      attachedCount: () => driver.attachedCount,
      sharedVolume: probeSharedVolume,
      containers: () => containerUsage(settings.dockerSocket, settings.usageTimeoutMs),
      processes: () => processUsage("/proc"),
    },
    settings.usageTimeoutMs,
  );
  const api = reportApi(backend, leases).on("GET", "/metrics", metricsHandler(metrics));
  const report = withBasicAuth(api.handle, settings.httpCredentials);
  await listen(report, settings.listen.port, settings.listen.host);
  log.info({ backend: settings.backend, server: backend.server, slave }, "started");
  for (;;) {
    try {
      await driver.recoverAttachments();
      return;
    } catch (error) {
      log.error({ error: (error as Error).message }, "cannot list the attached volumes; retrying");
      await delay(retryMs);
    }
  }
}

/** `store …` manages declared volumes on `cloud: docker`, without a running driver. */
async function store(args: readonly string[]): Promise<void> {
  const folder = process.env.VOLUMES_LOOP_FOLDER ?? blockStoreFolder;
  const volume = await storeCommand(new LoopBackend(folder, "store"), args);
  process.stdout.write(`${JSON.stringify(volume ?? null)}\n`);
}

async function main(): Promise<void> {
  const args = process.argv.slice(2);
  if (args[0] === "store") {
    await store(args.slice(1)).catch((error: Error) => {
      process.stderr.write(`${error.message}\n`);
      process.exitCode = 1;
    });
    return;
  }
  if (args.length > 0) {
    process.exitCode = await ask(process.env.VOLUMES_CONTROL_SOCKET ?? "/run/drover-volumes.sock", args);
    return;
  }
  const log = createLogger("volumes");
  releaseStartUpMemory();
  // The driver unmounts nothing when it exits, so containers keep their volumes while it restarts.
  onStopSignal(() => process.exit(0));
  try {
    await serve(readSettings(process.env), log);
  } catch (error) {
    failService("volumes", error);
  }
}

void main();
