import { host, name, port } from "./syntax";

export interface Server {
  name: string;
  address: string;
  port: number;
}

/** With either, a fallback that does not respond is down after 15 s. They differ in how long it may reject its checks. */
const fallbackChecks = {
  /** Up to 3 s, which bridges a restart. */
  anyServer: "inter 2s downinter 2s fastinter 100ms fall 10 rise 1 on-error fastinter",
  /** Hardly longer than the regular server, because a crashed leader returns as a standby within a second. */
  leaderOnly: "downinter 2s fastinter 5ms fall 10 rise 1 on-error mark-down",
};

/**
 * Server lines that survive a short stall of the host.
 *
 * Strict checks take one failed server out of service quickly, but a stall fails the checks of all servers at once. Each
 * server is therefore listed a second time as a backup with lenient checks, which HAProxy uses only while no regular
 * server is up.
 * @param usable which of the servers may receive requests
 * @throws Error that names an invalid value
 */
export function serversWithFallback(
  servers: readonly Server[],
  usable: keyof typeof fallbackChecks = "anyServer",
): string[] {
  const line = (server: Server, suffix = "") =>
    `server ${name(server.name, "server name")}${suffix} ${host(server.address, "server address")}:${port(server.port, "server port")}`;
  return [
    ...servers.map((server) => line(server)),
    ...servers.map((server) => `${line(server, "-fallback")} backup ${fallbackChecks[usable]}`),
  ];
}
