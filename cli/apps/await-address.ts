import { portAddress } from "@drover/lib/marathon/app-address";
import { type Routable, readRoutes, type WorkloadRoutes } from "@drover/lib/marathon/routes";
import { poll } from "@drover/lib/poll";
import { NO_SUCH_HOST } from "../../templates/haproxy/base";
import type { ClusterApi } from "../cluster/api";

type Cluster = Pick<ClusterApi, "endpoints" | "getPublic" | "marathon">;

/** Longer than the 30 s after which a route controller notices a change whose event it missed. */
const routing = { timeoutMs: 40_000, intervalMs: 250 };

/** How long a task without a health check gets to open its port. */
const listening = { timeoutMs: 5_000, intervalMs: 500 };

/** HAProxy's own error pages, which tell its responses from the app's. */
const proxyErrors = {
  "is not routed": NO_SUCH_HOST,
  "has no server": "No server is available to handle this request.",
  "is not HTTP": "The server returned an invalid or incomplete response.",
};

type ProxyError = keyof typeof proxyErrors;

/**
 * The address of an app or a pod, once the proxies serve it. Undefined if it has none.
 * @throws Error that says why it is not served
 */
export async function awaitAddress(
  cluster: Cluster,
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
  const error = await probe(cluster, address, warn);
  if (error === "is not routed") throw new Error(`${name} is not served: ${address} returns 404 from the proxy`);
  if (error === "has no server") warn(`no task of ${name} accepts connections on its port yet`);
  if (error !== "is not HTTP") return address;
  warn(
    `${name} does not respond to plain HTTP, so ${address} returns 502. ` +
      "Give it an HTTPS health check if it speaks TLS, or else the label HAPROXY_0_MODE=tcp",
  );
  return ports[0] === undefined ? undefined : portAddress(ports[0]);
}

/** @throws Error if the routes are rejected or unknown */
export function assertServed(name: string, { pending, errors }: WorkloadRoutes): void {
  if (pending) throw new Error(`the address of ${name} is unknown: ${pending}`);
  if (errors.length === 0) return;
  const reasons = errors.map((error) => error.replace(/^not served: /, ""));
  throw new Error(`${name} is not served: ${reasons.join("; ")}`);
}

/** Waits until the route controller knows this version and, if there is an address, a task to serve it. */
async function awaitRoutes(cluster: Cluster, workload: Routable, isStopped: boolean): Promise<WorkloadRoutes> {
  const read = async () => (await readRoutes(cluster.marathon, cluster.endpoints.frontDoor))(workload);
  const settled = await poll(async () => {
    const routes = await read();
    const lacksTask = routes.tasks === 0 && routes.address !== undefined && routes.errors.length === 0 && !isStopped;
    return !routes.pending && !lacksTask && routes;
  }, routing);
  return settled ?? read();
}

/** Requests a URL until the app responds, with any status. @returns the proxy's error if it never does */
async function probe(cluster: Cluster, url: string, warn: (message: string) => void): Promise<ProxyError | undefined> {
  let last: ProxyError | undefined;
  const responds = async () => {
    const { status, body } = await cluster.getPublic(url);
    const errors = status < 400 ? [] : (Object.keys(proxyErrors) as ProxyError[]);
    last = errors.find((error) => body.includes(proxyErrors[error]));
    return last === undefined;
  };
  try {
    await poll(responds, listening);
    // The request may have gone to another ingress proxy than the one that reported the route.
    if (last === "is not routed") await poll(async () => (await responds()) || last !== "is not routed", routing);
    return last;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    warn(
      code === "ERR_TLS_CERT_ALTNAME_INVALID"
        ? `the cluster's own certificate does not cover ${new URL(url).hostname}. Use ACME, or add a HAPROXY_0_VHOST label with a name directly below the domain`
        : `cannot check ${url}: ${message}`,
    );
    return undefined;
  }
}
