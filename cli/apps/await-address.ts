import { setTimeout as delay } from "node:timers/promises";
import { appAddress } from "@drover/lib/marathon/app-address";
import type { App } from "@drover/lib/marathon/types";
import type { ClusterApi } from "../cluster/api";

const pollMs = 500;

/** How long the front door may take to know a new app, in milliseconds. */
const doorLimitMs = 5_000;

/** How an app is reached, once the front door knows the way; undefined for one without a port. */
export async function awaitAddress(cluster: ClusterApi, app: App): Promise<string | undefined> {
  const address = appAddress(app, cluster.endpoints.frontDoor ?? "");
  if (!address?.startsWith("https://") || app.instances === 0) return address;
  const until = Date.now() + doorLimitMs;
  // An app may well have no page at /, so that a wait that ends without one is no failure.
  while (Date.now() < until && [404, 503].includes((await cluster.getPublic(address)).status)) await delay(pollMs);
  return address;
}
