import type { RequestListener, Server } from "node:http";
import type { AddressInfo } from "node:net";
import { defaultLimits, limitedServer } from "./limits";

export interface HttpServer {
  server: Server;
  /** The bound port, useful when 0 was requested. */
  port: number;
  /** Stops listening, gives running requests `timeoutMs` (default 1000) to finish, then closes all connections. */
  close(timeoutMs?: number): Promise<void>;
}

/** Listens and resolves when the port is bound. @throws the system's error, for instance EADDRINUSE */
export async function listen(handler: RequestListener, port: number, host?: string): Promise<HttpServer> {
  const server = limitedServer(handler, defaultLimits);
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen({ port, host }, () => {
      server.removeListener("error", reject);
      resolve();
    });
  });
  return {
    server,
    port: (server.address() as AddressInfo).port,
    close: (timeoutMs = 1000) =>
      new Promise<void>((resolve) => {
        const timer = setTimeout(() => server.closeAllConnections(), timeoutMs);
        server.close(() => {
          clearTimeout(timer);
          resolve();
        });
        server.closeIdleConnections();
      }),
  };
}
