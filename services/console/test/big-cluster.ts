import type { App } from "@drover/lib/marathon/types";
import { testApp } from "../../edge/test/marathon";
import { type ConsoleFixture, startConsoleFixture } from "./console-process";
import { MockCluster } from "./mock-cluster";

const slaves = 200;
const apps = 500;
const instancesEach = 10;

export function appOf(number: number, changes = {}): App {
  const addresses = Array.from({ length: instancesEach }, (_, index) => `10.0.0.${20 + index}:${31_000 + number}`);
  return testApp(`/shop/app-${String(number).padStart(3, "0")}`, 10_000 + number, addresses, changes);
}

/** Starts the real console on a mock cluster of 200 slaves and 500 apps, and a browser. */
export async function startBigCluster(): Promise<ConsoleFixture> {
  const cluster = await MockCluster.start();
  cluster.agents = Array.from({ length: slaves }, (_, number) => cluster.agent(number));
  for (let number = 0; number < apps; number++) cluster.apps.set(appOf(number).id, appOf(number));
  return startConsoleFixture(cluster);
}
