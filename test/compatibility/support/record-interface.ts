import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import type { ExecError } from "../../../cli/host/exec";
import type { Checkout } from "../../upgrade/support/checkout";
import { save } from "./fixture";
import { benchmarksIn, flagsIn, type Interface, type Usage, unknownFlag, usagesOf } from "./interface";
import { builders, buildersOfEmulator, type Load, listRoutes } from "./routes";

const usage = (args: string[], flags: string[] = []): Usage => ({ arguments: args, flags });

/** 425fc64 has no option parser to query. This follows the comments of its tools/commands/. */
const commandsWithoutParser: Record<string, Usage> = {
  up: usage(["[environment]"]),
  down: usage(["[environment]"]),
  status: usage(["[environment]"], ["--json"]),
  ssh: usage(["<machine>", "[command...]"]),
  env: usage([]),
  init: usage(["[options...]"]),
  setup: usage([]),
  test: usage(["[options...]"]),
  bench: usage(["<names...>"]),
  images: usage(["[action]"]),
  backup: usage(["<folder>", "[environment]"]),
  restore: usage(["<folder>", "[environment]"]),
};

/** Loads modules of another checkout into this process. */
export function loaderOf(checkout: Checkout): Load {
  const requireThere = createRequire(checkout.path("package.json"));
  return async (path) => requireThere(`./${path}`);
}

/** Records the environment files that a release ships, and its commands, scripts and routes. */
export async function recordInterface(commit: string, checkout: Checkout): Promise<void> {
  for (const file of await readdir(checkout.path("stacks"))) {
    if (!/^Pulumi\..+\.yaml$/.test(file)) continue;
    await save(commit, `environments/${file}`, await readFile(checkout.path("stacks", file), "utf8"));
  }

  const load = loaderOf(checkout);
  const errorOf = (script: string, ...args: string[]) =>
    checkout.npm(script, args).catch((error: ExecError) => error.output);
  const emulatesMesos = existsSync(checkout.path("emulator"));
  const commands = emulatesMesos ? commandsWithoutParser : usagesOf((await load("cli/program")).program());
  const recorded: Interface = {
    scripts: Object.keys((await load("package.json")).scripts),
    commands: { ...commands, init: usage(["[options...]"], flagsIn(await errorOf("init", unknownFlag))) },
    benchmarks: benchmarksIn(await errorOf("bench", "unknown")),
    routes: await listRoutes(load, emulatesMesos ? buildersOfEmulator : builders),
  };
  await save(commit, "interface.json", recorded);
}
