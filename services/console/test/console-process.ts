import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { serviceProgram } from "@drover/lib/test/service-program";
import { waitFor } from "@drover/lib/test/wait";
import type { Browser } from "playwright-core";
import { startBrowser } from "./browser";
import type { MockCluster } from "./mock-cluster";

/** Starts the console in its own process, and waits until it is healthy. */
export async function startConsole(settings: Record<string, string>): Promise<ServerProcess> {
  const port = await freePort();
  const environment = { ...settings, CONSOLE_LISTEN: `127.0.0.1:${port}` };
  const console = new ServerProcess("the console", port, [await serviceProgram("console")], environment);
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
  const [console, browser] = await Promise.all([startConsole(cluster.settings), startBrowser()]);
  const stop = async () => {
    await browser.close();
    await console.end("SIGTERM");
    await cluster.stop();
  };
  return { cluster, console, browser, stop };
}
