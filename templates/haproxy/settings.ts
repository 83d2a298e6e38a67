/** The proxies' health check paths, limits and timeouts. */

import { proxyConnections } from "@drover/lib/haproxy";

/** Returns 200 while the proxy is healthy. Not logged. */
export const HEALTH_PATH = "/_drover/health";

/**
 * Returns 200 once the proxy has the app routes, whatever the state of its backends. Apps keep working during a Mesos
 * or Marathon election, so a load balancer must not take every proxy out of service.
 */
export const SERVING_PATH = "/_drover/serving";

/** A request from the proxy's own machine makes {@link SERVING_PATH} fail from then on. Other traffic is unaffected. */
export const DRAIN_PATH = "/_drover/leaving";

/**
 * Maximum concurrent connections; further ones queue. Their buffers must fit in the container's memory limit, or a
 * flood would kill the proxy. HAProxy limits request headers to 15 KB.
 */
export const maxConnections = { proxy: proxyConnections, frontDoor: 1_000 };

/** Default memory limit of a proxy's container: one half for the current worker, and one for old workers. */
export const proxyMemoryMb = 512;

/** Default CPU limit of a proxy's container. */
export const proxyCpus = 1;

/** Per-address limits on one ingress proxy. They are generous because a whole office may share an address. */
export const defaultClientLimits = { connections: maxConnections.proxy / 2, requestsPerSecond: 5_000 };

/** Timeouts, keyed by HAProxy's names. */
export type Timeouts = Readonly<Record<string, string>>;

export const proxyTimeouts: Timeouts = {
  connect: "2s",
  check: "1500ms",
  "http-request": "10s",
  "http-keep-alive": "30s",
  queue: "10s",
  client: "10m",
  server: "10m",
  tunnel: "24h",
};

/**
 * Bounds the TLS handshake, which has no timeout of its own in HAProxy 2.6, and clients that do not read their
 * response. It does not run while HAProxy waits for a server.
 */
export const httpsClientTimeout = "60s";

/** Settings shared by every load balancer: the local HAProxy, a cloud's load balancer and keepalived. */
export const loadBalancerPolicy = {
  /** The ports of the ingress proxies and of a cloud's load balancer. */
  ports: { http: 80, https: 443 },
  /** Probed on the HTTP port. */
  probePath: SERVING_PATH,
  /** The probe interval. Cloud load balancers require at least 5 s. */
  probeSeconds: { local: 2, cloud: 5 },
  /** The consecutive failed probes after which a proxy gets no new connections. */
  failures: 2,
  /** The idle timeout. It is long because WebSockets and event streams are often idle. */
  idleMinutes: 60,
} as const;

/** Timeouts of the local load balancer. */
export const loadBalancerTimeouts: Timeouts = {
  connect: "1s",
  check: "1500ms",
  client: `${loadBalancerPolicy.idleMinutes}m`,
  server: `${loadBalancerPolicy.idleMinutes}m`,
};
