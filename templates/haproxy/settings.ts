/** What is tuned about the proxies: their timeouts, and where they tell how they are. */

import { proxyConnections } from "@drover/lib/haproxy-clients";

/** Answers 200 while the proxy can do its work, without a log line. */
export const HEALTH_PATH = "/_drover/health";

/**
 * Answers 200 once the proxy has the apps' routes, whatever happens behind it: apps are served while masters or Marathon
 * elect a leader, so a load balancer must not take every proxy out of service.
 */
export const SERVING_PATH = "/_drover/serving";

/** Asked for on the proxy's own machine, it has {@link SERVING_PATH} fail from then on. All else is served as before. */
export const LEAVING_PATH = "/_drover/leaving";

/**
 * Connections that are served at once; others wait. Their buffers are to fit into the memory that the containers are given,
 * or a flood would end the proxy. A request's head may have 15 KB, HAProxy's own limit.
 */
export const mostConnections = { proxy: proxyConnections, frontDoor: 1_000 };

/** Default memory limit of a proxy's container: one half for the current worker, and one for old workers. */
export const proxyMemoryMb = 512;

/** Default CPU limit of a proxy's container. */
export const proxyCpus = 1;

/** What one address may have of one front proxy. Generous, since a whole office may be behind it. */
export const mostOfOneClient = { connections: mostConnections.proxy / 2, requestsPerSecond: 5_000 };

/** HAProxy's timeouts by its own names. */
export type Timeouts = Readonly<Record<string, string>>;

/** Of the front proxies, one on each core machine. */
export const frontProxyTimeouts: Timeouts = {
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
 * For a TLS handshake, which has no time-out of its own in HAProxy 2.6, and for a client that takes nothing of its answer.
 * It does not run while a server is waited for.
 */
export const httpsClientTimeout = "60s";

/** Of the proxies on the slaves, whose user data holds them: another value replaces every slave. */
export const slaveProxyTimeouts: Timeouts = {
  connect: "2s",
  check: "1500ms",
  "http-request": "10s",
  "http-keep-alive": "30s",
  queue: "10s",
  client: "10m",
  server: "10m",
  tunnel: "24h",
};

/** What every front door holds to, whoever makes it: HAProxy on a user's machine, a cloud's balancer, keepalived. */
export const frontDoorPolicy = {
  /** Ports of the front proxies, and of a cloud's front door. */
  ports: { http: 80, https: 443 },
  /** Asked at the http port. A proxy that has begun to serve stays in service while masters elect a leader. */
  probePath: SERVING_PATH,
  /** Time between two probes in seconds; a cloud's balancers ask no more often than every 5. */
  probeSeconds: { local: 2, cloud: 5 },
  /** So many failed probes in a row keep new connections away from a proxy. */
  failures: 2,
  /** How long a connection may be silent, in minutes: web sockets and event streams are. */
  silentMinutes: 60,
} as const;

/** Of the front door on a user's machine. */
export const frontDoorTimeouts: Timeouts = {
  connect: "1s",
  check: "1500ms",
  client: `${frontDoorPolicy.silentMinutes}m`,
  server: `${frontDoorPolicy.silentMinutes}m`,
};
