import { registryPushLogin } from "@drover/lib/access";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { exchange } from "@drover/lib/marathon/connection";
import { poll } from "@drover/lib/poll";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Progress } from "../../../operations/progress";
import type { PublicEndpoint } from "../../../operations/ready/checks";
import { openRegistryProxy } from "../../../operations/registry/local-proxy";
import type { ResourceHandler } from "../server/resource";

export interface AppImageInputs {
  /** A local image, tagged with its content's digest. It keeps its name in the registry. */
  image: string;
  frontDoor: PublicEndpoint;
  username: string;
  /** Secret. */
  password: string;
}

/** How long the ingress proxy may take to route to a registry that has just started. */
const routeTimeoutMs = 30_000;
const pollMs = 500;

/** Waits until the registry asks for a password through the load balancer. */
async function waitForRegistry(url: URL, { address, caCertificate }: PublicEndpoint): Promise<void> {
  const connection = { urls: [], ca: caCertificate, lookup: fixedLookup(address) };
  let status: number | undefined;
  const asksForPassword = async () => {
    ({ status } = await exchange(url, connection, { method: "GET", timeoutMs: machineTimeout(routeTimeoutMs) }));
    return status === 401;
  };
  if (!(await poll(asksForPassword, { timeoutMs: machineTimeout(routeTimeoutMs), intervalMs: pollMs }))) {
    throw new Error(`the registry is not responding at ${url.host}: status ${status}`);
  }
}

async function push({ image, frontDoor, username, password }: AppImageInputs, progress: Progress): Promise<object> {
  const url = `https://docker.${frontDoor.domain}:${frontDoor.httpsPort}`;
  // Loaded on use, because every update starts this provider.
  const { pushImage } = await import("../../../operations/registry/push-image");
  await waitForRegistry(new URL("/v2/", url), frontDoor);
  const proxy = await openRegistryProxy(url, frontDoor);
  try {
    await pushImage(image, { registry: proxy.address, ...registryPushLogin({ username, password }) }, progress);
  } finally {
    proxy.close();
  }
  return {};
}

/** Pushes a local image to the cluster's registry. Deleting the resource leaves the image there. */
export const appImage: ResourceHandler<AppImageInputs, object> = {
  changed: (olds, news) => olds.image !== news.image,
  create: push,
  update: (_olds, news, progress) => push(news, progress),
};
