/** Connections that a proxy beside an edge serves at once. */
export const proxyConnections = 2_500;

/** Where a proxy counts what each address has of it, at all of its ports together. */
export const CLIENTS_TABLE = `
backend clients
  stick-table type ip size 50k expire 30s store conn_cur,http_req_rate(1s)
`;

/**
 * The first rules of every frontend: no address gets all connections. It gets most of them, since it may be that of a
 * balancer, or of a slave with all its tasks.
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
