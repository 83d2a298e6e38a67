import { once } from "node:events";
import { createServer } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import type { FrontDoor } from "../ready/checks";

/** Silence after which a request is given up; Docker tries it again. */
const silenceLimitMs = 60_000;

/** A port of this computer. */
export interface Door {
  /** `127.0.0.1:<port>` */
  address: string;
  close(): void;
}

/**
 * Opens a port of this computer that leads to a registry behind the front door. Docker speaks plain HTTP to registries on
 * the loopback network, so that its engine needs to know neither the cluster's names nor its authority.
 * @param url of the registry
 */
export async function openRegistryDoor(
  url: string,
  { caCertificate, address }: Pick<FrontDoor, "address" | "caCertificate">,
): Promise<Door> {
  const { host } = new URL(url);
  const connection = { ca: caCertificate, servername: "", lookup: fixedLookup(address), timeout: silenceLimitMs };
  const server = createServer((asked, reply) => {
    const { method, url: path, headers } = asked;
    const passedOn = request(url, { ...connection, method, path, headers: { ...headers, host } }, (answer) => {
      reply.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.on("error", () => reply.destroy()).pipe(reply);
    });
    passedOn.on("timeout", () => passedOn.destroy(new Error(`silent for ${silenceLimitMs / 1000} s`)));
    passedOn.on("error", (error) => {
      if (reply.headersSent) reply.destroy();
      else reply.writeHead(502).end(`${host}: ${error.message}\n`);
    });
    asked.pipe(passedOn);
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
