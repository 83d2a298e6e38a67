import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { App } from "@drover/lib/marathon/types";
import type { ServerProcess } from "@drover/lib/test/server-process";
import type { Browser } from "playwright-core";
import { testApp } from "../../edge/test/marathon";
import { startBrowser } from "./browser";
import { startConsole } from "./console-process";
import { anAgent, ClusterDouble } from "./mock-cluster";

const slaves = 200;
const apps = 500;
const instancesEach = 10;

export interface BigCluster {
  cluster: ClusterDouble;
  console: ServerProcess;
  browser: Browser;
  stop(): Promise<void>;
}

export function appOf(number: number, changes = {}): App {
  const addresses = Array.from({ length: instancesEach }, (_, index) => `10.0.0.${20 + index}:${31_000 + number}`);
  return testApp(`/shop/app-${String(number).padStart(3, "0")}`, 10_000 + number, addresses, changes);
}

/** Starts the real console on a mock cluster of 200 slaves and 500 apps, and a browser. */
export async function startBigCluster(): Promise<BigCluster> {
  const directory = mkdtempSync(join(tmpdir(), "console-"));
  const cluster = await ClusterDouble.start();
  cluster.agents = Array.from({ length: slaves }, (_, number) =>
    anAgent(number, number === 0 ? cluster.slaveAddress : undefined),
  );
  for (let number = 0; number < apps; number++) cluster.apps.set(appOf(number).id, appOf(number));
  const [console, browser] = await Promise.all([startConsole(directory, cluster.settings), startBrowser()]);
  const stop = async () => {
    await browser.close();
    await console.end("SIGTERM");
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  };
  return { cluster, console, browser, stop };
}
