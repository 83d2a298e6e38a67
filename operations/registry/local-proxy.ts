import { once } from "node:events";
import { createServer } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { PublicEndpoint } from "../ready/checks";

/** Docker retries a request that times out. */
const idleTimeoutMs = 60_000;

export interface RegistryProxy {
  /** `127.0.0.1:<port>` */
  address: string;
  close(): void;
}

/**
 * Opens a loopback port that forwards to a registry behind the load balancer. Docker uses plain HTTP for loopback
 * registries, so its engine needs neither the cluster's DNS names nor its CA.
 */
export async function openRegistryProxy(
  url: string,
  { caCertificate, address }: Pick<PublicEndpoint, "address" | "caCertificate">,
): Promise<RegistryProxy> {
  const { host } = new URL(url);
  const connection = {
    ca: caCertificate,
    servername: "",
    lookup: fixedLookup(address),
    timeout: machineTimeout(idleTimeoutMs),
  };
  const server = createServer((incoming, reply) => {
    const { method, url: path, headers } = incoming;
    const upstream = request(url, { ...connection, method, path, headers: { ...headers, host } }, (response) => {
      reply.writeHead(response.statusCode ?? 502, response.headers);
      response.on("error", () => reply.destroy()).pipe(reply);
    });
    upstream.on("timeout", () =>
      upstream.destroy(new Error(`no response for ${machineTimeout(idleTimeoutMs) / 1000} s`)),
    );
    upstream.on("error", (error) => {
      if (reply.headersSent) reply.destroy();
      else reply.writeHead(502).end(`${host}: ${error.message}\n`);
    });
    incoming.pipe(upstream);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
