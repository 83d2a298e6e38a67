import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { freePort } from "@drover/lib/test/port";
import { expect, it, onTestFinished } from "vitest";
import { pulumiHome, root } from "../host/paths";
import { platforms, stubPlatform } from "../host/test/other-hosts";
import { findOrphans } from "./orphans";

/** Starts a process whose command line begins with `argv0` and ends with `args`. */
async function start(argv0: string, ...args: string[]): Promise<number> {
  const child = spawn("sh", ["-c", "read -r _", ...args], { argv0 });
  onTestFinished(() => void child.kill());
  await once(child, "spawn");
  return child.pid ?? 0;
}

it.each(platforms)("finds this project's plugins and language hosts whose Pulumi is gone, on %s", async (platform) => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const [running, gone] = [`127.0.0.1:${(server.address() as AddressInfo).port}`, `127.0.0.1:${await freePort()}`];
  const plugin = join(pulumiHome, "plugins", "resource-azure-native-v3", "pulumi-resource-azure-native");
  const orphans = [await start(plugin, gone), await start("/my bin/pulumi-language-nodejs", `-root=${root}`, gone)];
  const others = [
    await start(plugin, running),
    await start("/other/plugins/pulumi-resource-azure-native", gone),
    await start("pulumi-language-nodejs", `-root=${root}-2`, gone),
  ];
  stubPlatform(platform);
  const found = await findOrphans();
  expect([...orphans, ...others].filter((pid) => found.includes(pid))).toEqual(orphans);
});
