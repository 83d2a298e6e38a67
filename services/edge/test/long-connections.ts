import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from "node:net";
import type { App } from "@drover/lib/marathon/types";
import { waitFor } from "@drover/lib/test/wait";
import { onTestFinished } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { testApp } from "./marathon";
import { domain, type SmallSlave, servicePort } from "./small-slave";

const timeoutMs = 60_000;

/** A client's connection to an echo server. */
export interface Connection {
  isOpen(): boolean;
  /** Sends a message and waits for its echo. @throws Error when the connection has closed */
  echo(): Promise<void>;
}

/** A TCP app on the service port and a WebSocket app, while other apps are added and removed. */
export class LongConnections {
  private changes = 0;

  private constructor(
    private readonly slave: SmallSlave,
    private readonly apps: App[],
  ) {}

  /** Deploys the two apps. Their servers and connections close when the test ends. */
  static async deploy(slave: SmallSlave): Promise<LongConnections> {
    const listen = async (server: Server) => {
      await once(server.listen(0, slave.host), "listening");
      onTestFinished(() => void server.close());
      return `${slave.host}:${(server.address() as AddressInfo).port}`;
    };
    const web = createServer();
    new WebSocketServer({ server: web }).on("connection", (socket) => {
      socket.on("error", () => {}).on("message", (data) => socket.send(data));
    });
    const database = createTcpServer((socket) => socket.on("error", () => {}).pipe(socket));
    const connections = new LongConnections(slave, [
      testApp("/database", servicePort, [await listen(database)], { labels: { HAPROXY_0_MODE: "tcp" } }),
      testApp("/chat", servicePort + 1, [await listen(web)]),
    ]);
    // The extra app causes a reload even if an earlier test has deployed the same two.
    await connections.reloadWith([testApp("/first", servicePort + 2, [])]);
    return connections;
  }

  /** Adds another app, or removes the one that was added last, and waits for the reload. */
  changeOtherApp(): Promise<void> {
    const n = ++this.changes;
    return this.reloadWith(n % 2 === 1 ? [testApp(`/other-${n}`, servicePort + 2 + n, [])] : []);
  }

  async openTcp(port = this.slave.ports.service): Promise<Connection> {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
    return verified(
      socket,
      "data",
      () => socket.write("x"),
      () => !socket.destroyed,
    );
  }

  async openWebSocket(url = `ws://127.0.0.1:${this.slave.ports.http}`): Promise<Connection> {
    const socket = new WebSocket(url, { headers: { host: `chat.${domain}` }, rejectUnauthorized: false });
    onTestFinished(() => socket.terminate());
    await once(socket, "open");
    socket.on("error", () => {});
    return verified(
      socket,
      "message",
      () => socket.send("x"),
      () => socket.readyState === WebSocket.OPEN,
    );
  }

  private async reloadWith(others: App[]): Promise<void> {
    const before = await this.slave.metric("reloads_total");
    this.slave.marathons[0].change([...this.apps, ...others]);
    await waitFor("a reload", async () => (await this.slave.metric("reloads_total")) > before, timeoutMs, 20);
  }
}

async function verified(
  socket: NodeJS.EventEmitter,
  echoEvent: string,
  send: () => void,
  isOpen: () => boolean,
): Promise<Connection> {
  let echoes = 0;
  socket.on(echoEvent, () => echoes++);
  const echo = async () => {
    const before = echoes;
    if (isOpen()) send();
    await waitFor("an echo", () => echoes > before || !isOpen(), timeoutMs, 5);
    if (!isOpen()) throw new Error("the connection was closed");
  };
  await echo();
  return { isOpen, echo };
}
