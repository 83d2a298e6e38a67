import { setTimeout as delay } from "node:timers/promises";
import { registryPushLogin } from "@drover/lib/access";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { exchange } from "@drover/lib/marathon/connection";
import type { Progress } from "../../../operations/progress";
import type { FrontDoor } from "../../../operations/ready/checks";
import { openRegistryProxy } from "../../../operations/registry/local-proxy";
import type { ResourceHandler } from "../server/resource";

export interface AppImageInputs {
  /** On this computer, with its content's digest as its tag; it has the same name in the registry. */
  image: string;
  frontDoor: FrontDoor;
  username: string;
  /** Secret. */
  password: string;
}

/** How long the front door may take to know a registry that has just come up, in milliseconds. */
const doorLimitMs = 30_000;
const pollMs = 500;

/** Waits until the registry answers at the front door; it asks for a password. */
async function registryAnswers(url: URL, { address, caCertificate }: FrontDoor): Promise<void> {
  const connection = { urls: [], ca: caCertificate, lookup: fixedLookup(address) };
  const until = Date.now() + doorLimitMs;
  for (;;) {
    const { status } = await exchange(url, connection, { method: "GET", timeoutMs: doorLimitMs });
    if (status === 401) return;
    if (Date.now() > until) throw new Error(`the registry does not answer at ${url.host}: status ${status}`);
    await delay(pollMs);
  }
}

async function push({ image, frontDoor, username, password }: AppImageInputs, progress: Progress): Promise<object> {
  const url = `https://docker.${frontDoor.domain}:${frontDoor.httpsPort}`;
  // Docker's client is loaded for a push only: every update starts this provider.
  const { pushImage } = await import("../../../operations/registry/push-image");
  await registryAnswers(new URL("/v2/", url), frontDoor);
  const door = await openRegistryProxy(url, frontDoor);
  try {
    await pushImage(image, { registry: door.address, ...registryPushLogin({ username, password }) }, progress);
  } finally {
    door.close();
  }
  return {};
}

/** An image of this computer in the cluster's registry. It stays there when nothing runs it any more. */
export const appImage: ResourceHandler<AppImageInputs, object> = {
  changed: (olds, news) => olds.image !== news.image,
  create: push,
  update: (_olds, news, progress) => push(news, progress),
};
