import { host, name, port } from "./syntax";

export interface Server {
  name: string;
  address: string;
  port: number;
}

const lenientChecks = "inter 2s downinter 2s fastinter 100ms fall 10 rise 1 on-error fastinter";

/**
 * Server lines that survive a short stall of the host.
 *
 * Strict checks take one failed server out of service quickly, but a stall fails the checks of all servers at once. Each
 * server is therefore listed a second time as a backup with lenient checks, which HAProxy uses only while no regular
 * server is up. A backup is down within 3 s if it rejects its checks, and after 15 s if it does not respond.
 * @throws Error that names an invalid value
 */
export function serversWithFallback(servers: readonly Server[]): string[] {
  const line = (server: Server, suffix = "") =>
    `server ${name(server.name, "server name")}${suffix} ${host(server.address, "server address")}:${port(server.port, "server port")}`;
  return [
    ...servers.map((server) => line(server)),
    ...servers.map((server) => `${line(server, "-fallback")} backup ${lenientChecks}`),
  ];
}
