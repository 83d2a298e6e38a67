import { network } from "./syntax";

export interface ClientLimits {
  /** The cluster's network. It is exempt, because a load balancer there may hide all clients behind its address. */
  inside: string;
  connections: number;
  requestsPerSecond: number;
}

/**
 * Frontend rules that enforce per-address limits. Excess connections are closed before the TLS handshake.
 * @param monitor the frontend's `monitor` lines, which HAProxy requires between the connection and request rules
 */
export function clientRules({ inside, connections, requestsPerSecond }: ClientLimits, monitor: string): string {
  const isOutside = `!{ src ${network(inside, "inside")} }`;
  return `  tcp-request connection reject if { sc0_conn_cur gt ${connections} } ${isOutside}
${monitor}  http-request deny deny_status 429 if { sc0_http_req_rate gt ${requestsPerSecond} } ${isOutside}
`;
}
