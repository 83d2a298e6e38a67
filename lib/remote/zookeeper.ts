import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import type { Credentials } from "../credentials";
import { zooKeeperPort } from "../ports";
import type { SshTarget } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";
import { responseFrom } from "../waits";
import { ZookeeperClient } from "../zookeeper/client";
import { ClusterLink } from "./link";

/** Forwards a local port to a port inside the cluster. */
async function tunnel(link: ClusterLink, address: string, port: number): Promise<Server> {
  const server = createServer((socket) => {
    link.dial(address, port).then(
      (stream) => {
        socket.pipe(stream).pipe(socket);
        socket.on("error", () => stream.destroy());
        stream.on("error", () => socket.destroy());
      },
      () => socket.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/**
 * Opens a ZooKeeper session through SSH, so that its port need not be reachable from the host.
 * @param given the session's credentials. Default: those of the core machines, if any
 */
export async function withZooKeeper<T>(
  core: readonly SshTarget[],
  work: (client: ZookeeperClient) => Promise<T>,
  given?: readonly Credentials[],
): Promise<T> {
  const link = new ClusterLink(core);
  const tunnels = await Promise.all(core.map(({ address }) => tunnel(link, address, zooKeeperPort)));
  try {
    const servers = tunnels.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
    const credentials = given ?? (await link.keyring())?.core;
    const operationTimeoutMs = machineTimeout(10_000);
    const client = await responseFrom(
      "ZooKeeper",
      ZookeeperClient.connect({ servers, credentials, operationTimeoutMs }),
    );
    try {
      return await work(client);
    } finally {
      await client.close();
    }
  } finally {
    for (const server of tunnels) server.close();
    link.close();
  }
}
