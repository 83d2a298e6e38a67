import { parseArgs } from "node:util";
import { createLogger } from "@drover/lib/log";
import { failService, onStopSignal } from "@drover/lib/service";
import { releaseStartUpMemory } from "@drover/lib/start-up-memory";
import { readConfig } from "./config";
import { VERSION } from "./http-api";
import { MesosDns } from "./mesos-dns";

/** Accepts one dash or two, like Go's flag package. */
function parseArguments(argv: string[]) {
  const { values } = parseArgs({
    args: argv.map((argument) => argument.replace(/^-(?=[a-z]+(=|$))/, "--")),
    options: {
      config: { type: "string", default: "config.json" },
      v: { type: "string", default: "0" },
      version: { type: "boolean", default: false },
    },
  });
  if (!/^\d+$/.test(values.v))
    throw new Error(`-v=${values.v} must be a number: 0 for warnings only, 1 or more for all`);
  return values;
}

const fail = (error: unknown): never => failService("mesos-dns", error);

async function main(): Promise<void> {
  const { config: path, v, version } = parseArguments(process.argv.slice(2));
  if (version) {
    console.log(VERSION);
    return;
  }
  const log = createLogger("mesos-dns", v === "0" ? "info" : "debug");
  releaseStartUpMemory();
  const config = readConfig(path);
  if (config.unknownKeys.length > 0) log.warn({ keys: config.unknownKeys }, "config.json has unknown keys");
  const server = new MesosDns(config, log, fail);
  onStopSignal(() => server.stop().then(() => process.exit(0)));
  await server.start();
}

main().catch(fail);
