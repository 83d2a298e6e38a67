import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { waitFor } from "@drover/lib/test/wait";
import type { Browser } from "playwright-core";
import { bundle } from "../../../cli/images/bundle";
import { startBrowser } from "./browser";
import type { MockCluster } from "./mock-cluster";

/** Bundles the console, starts it in its own process, and waits until it is healthy. */
export async function startConsole(directory: string, settings: Record<string, string>): Promise<ServerProcess> {
  await bundle({ console: join(__dirname, "../main.ts") }, directory);
  const port = await freePort();
  const environment = { ...settings, CONSOLE_LISTEN: `127.0.0.1:${port}` };
  const console = new ServerProcess("the console", port, [join(directory, "console.cjs")], environment);
  await waitFor("the console", async () => (await fetch(`${console.url}/health`)).ok);
  return console;
}

export interface ConsoleFixture {
  cluster: MockCluster;
  console: ServerProcess;
  browser: Browser;
  /** Also stops the cluster. */
  stop(): Promise<void>;
}

/** Starts the real console on a mock cluster, and a browser. */
export async function startConsoleFixture(cluster: MockCluster): Promise<ConsoleFixture> {
  const directory = mkdtempSync(join(tmpdir(), "console-"));
  const [console, browser] = await Promise.all([startConsole(directory, cluster.settings), startBrowser()]);
  const stop = async () => {
    await browser.close();
    await console.end("SIGTERM");
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  };
  return { cluster, console, browser, stop };
}
