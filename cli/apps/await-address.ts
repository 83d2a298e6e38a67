import { portAddress } from "@drover/lib/marathon/app-address";
import { type Routable, readRoutes, type WorkloadRoutes } from "@drover/lib/marathon/routes";
import { poll } from "@drover/lib/poll";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { NO_SUCH_HOST } from "../../templates/haproxy/base";
import type { ClusterApi } from "../cluster/api";

type RoutedCluster = Pick<ClusterApi, "endpoints" | "getPublic" | "marathon">;

/** Longer than the 30 s after which a route controller notices a change whose event it missed. */
const routing = () => ({ timeoutMs: machineTimeout(40_000), intervalMs: 250 });

/** How long a task without a health check gets to open its port. */
const listening = { timeoutMs: 5_000, intervalMs: 500 };

/** HAProxy's own error pages, which tell its responses from the app's. */
const proxyErrors = {
  "is not routed": NO_SUCH_HOST,
  "has no server": "No server is available to handle this request.",
  "is not HTTP": "The server returned an invalid or incomplete response.",
  "is silent": "The server didn't respond in time.",
};

type ProxyError = keyof typeof proxyErrors;

/**
 * The address of an app or a pod, once the proxies serve it. Undefined if it has none, or if no task responds there,
 * which is no error: a worker has a port by default, and a task without a health check may still be starting.
 * @throws Error that says why it is not served
 */
export async function awaitAddress(
  cluster: RoutedCluster,
  workload: Routable,
  warn: (message: string) => void = () => {},
): Promise<string | undefined> {
  const name = workload.id.slice(1);
  const isStopped = "instances" in workload && workload.instances === 0;
  const routes = await awaitRoutes(cluster, workload, isStopped);
  assertServed(name, routes);
  for (const warning of routes.warnings) warn(`${name}: ${warning}`);
  const { address, ports } = routes;
  if (isStopped || !address?.startsWith("https://")) return address;
  // A cluster of an earlier release does not report its routes, so the address is only a guess.
  const isReported = routes.tasks !== undefined;
  const error = await probe(cluster, address, isReported, warn);
  if (error === undefined) return address;
  const failure = `${address} returns 404 from the proxy`;
  if (error === "is not routed" && isReported) throw new Error(`${name} is not served: ${failure}`);
  const alternative = ports[0] === undefined ? "" : `; meanwhile, try ${portAddress(ports[0])}`;
  const advice = `Give it an HTTPS health check if it speaks TLS, or the label HAPROXY_0_MODE=tcp for another protocol${alternative}`;
  const warnings: Record<ProxyError, string> = {
    "is not routed": `the address of ${name} is unknown: ${failure}. To have the cluster report its routes, run: drover up`,
    "has no server": `no task of ${name} accepts connections on its port yet, so ${address} returns 503. Check the port, or add a health check to wait for it`,
    "is not HTTP": `${name} does not respond to plain HTTP on its port, so ${address} returns 502. Check the port. ${advice}`,
    "is silent": `${address} does not respond in time. ${advice}`,
  };
  warn(warnings[error]);
  return undefined;
}

/** @throws Error if the routes are rejected or unknown */
export function assertServed(name: string, { pending, errors }: WorkloadRoutes): void {
  if (pending) throw new Error(`the address of ${name} is unknown: ${pending}`);
  if (errors.length === 0) return;
  const reasons = errors.map((error) => error.replace(/^not served: /, ""));
  throw new Error(`${name} is not served: ${reasons.join("; ")}`);
}

/** Waits until the route controller knows this version and, if there is an address, a task to serve it. */
async function awaitRoutes(cluster: RoutedCluster, workload: Routable, isStopped: boolean): Promise<WorkloadRoutes> {
  const read = async () => (await readRoutes(cluster.marathon, cluster.endpoints.frontDoor))(workload);
  const settled = await poll(async () => {
    const routes = await read();
    const lacksTask = routes.tasks === 0 && routes.address !== undefined && routes.errors.length === 0 && !isStopped;
    return !routes.pending && !lacksTask && routes;
  }, routing());
  return settled ?? read();
}

/** Requests a URL once. @returns the proxy's error, unless the app responds */
export async function proxyErrorAt(
  cluster: Pick<RoutedCluster, "getPublic">,
  url: string,
): Promise<ProxyError | undefined> {
  const { status, body } = await cluster.getPublic(url);
  const errors = status < 400 ? [] : (Object.keys(proxyErrors) as ProxyError[]);
  return errors.find((error) => body.includes(proxyErrors[error]));
}

/** Requests a URL until the app responds, with any status. @returns the proxy's error if it never does */
async function probe(
  cluster: RoutedCluster,
  url: string,
  isReported: boolean,
  warn: (message: string) => void,
): Promise<ProxyError | undefined> {
  let last: ProxyError | undefined;
  const responds = async () => {
    last = await proxyErrorAt(cluster, url);
    return last === undefined;
  };
  try {
    await poll(responds, listening);
    // The request may have gone to another ingress proxy than the one that reported the route.
    if (last === "is not routed" && isReported)
      await poll(async () => (await responds()) || last !== "is not routed", routing());
    return last;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ETIMEDOUT") return "is silent";
    warn(
      code === "ERR_TLS_CERT_ALTNAME_INVALID"
        ? `the cluster's own certificate does not cover ${new URL(url).hostname}. Use ACME, or add a HAPROXY_0_VHOST label with a name directly below the domain`
        : `cannot check ${url}: ${message}`,
    );
    return undefined;
  }
}
