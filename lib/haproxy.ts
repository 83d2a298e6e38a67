/** The maximum concurrent connections of a proxy that an edge manages. */
export const proxyConnections = 2_500;

/** Tracks each client address's connections and request rate across all frontends. A reload resets them. */
export const CLIENTS_TABLE = `
backend clients
  stick-table type ip size 50k expire 30s store conn_cur,http_req_rate(1s)
`;

/**
 * The first rules of every frontend: stop one address from taking all connections. The limit is high because the
 * address may be a load balancer, or a slave with all its tasks.
 */
export const COUNT_CLIENT = `  tcp-request connection track-sc0 src table clients
  tcp-request connection reject if { sc0_conn_cur gt ${proxyConnections * 0.9} }
`;

/** An environment variable that haproxy.cfg sets when it has {@link CLIENTS_TABLE}. */
export const HAS_CLIENTS_TABLE = "DROVER_HAS_CLIENTS_TABLE";

/**
 * {@link COUNT_CLIENT} for generated routes. An upgrade replaces the route controller before HAProxy, so the routes must
 * also load with a haproxy.cfg that has no such table.
 */
export const COUNT_CLIENT_IF_POSSIBLE = `.if defined(${HAS_CLIENTS_TABLE})\n${COUNT_CLIENT}.endif\n`;

/** The only key in a proxy's host map until its edge has first read Marathon's apps. */
export const NO_ROUTES_YET = "_no-routes-yet";

/** A file next to HAProxy's sockets, in which a slave's edge lists the VIPs that are IP addresses: `<address> <port>`. */
export const VIP_LIST = "vips";

/**
 * Quotes a value as one literal word of an HAProxy configuration.
 * @throws Error for control characters, which cannot be quoted
 */
export function quotedWord(value: string): string {
  if (/\p{Cc}/u.test(value)) throw new Error("must not contain control characters");
  return `"${value.replace(/[\\"$]/g, "\\$&")}"`;
}

/** Like {@link quotedWord}, for places where HAProxy would read `%[…]` as an expression. */
export function quotedFormat(value: string): string {
  return quotedWord(value.replaceAll("%", "%%"));
}
