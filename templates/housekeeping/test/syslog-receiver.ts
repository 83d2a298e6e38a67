import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";

export interface SyslogReceiver {
  /** Only those that passed the filter. */
  messages: string[];
  /** The number of TLS clients that gave up before sending anything. */
  rejections(): number;
  close(): void;
}

/** Splits RFC 5425 frames: a length, a space and the message. */
function readFrames(socket: Socket, receive: (message: string) => void): void {
  let pending = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    for (let space = pending.indexOf(" "); space > 0; space = pending.indexOf(" ")) {
      const end = space + 1 + Number(pending.subarray(0, space));
      if (!(end <= pending.length)) return;
      receive(String(pending.subarray(space + 1, end)));
      pending = pending.subarray(end);
    }
  });
}

/** @param transport TLS options for TLS */
export async function startSyslogReceiver(
  transport: "tcp" | "udp" | TlsOptions,
  address: { host: string; port: number },
  filter = /./,
): Promise<SyslogReceiver> {
  const messages: string[] = [];
  let rejections = 0;
  const receiver = { messages, rejections: () => rejections };
  const receive = (message: string) => filter.test(message) && messages.push(message);
  if (transport === "udp") {
    const socket = createSocket("udp4", (datagram) => receive(String(datagram))).bind(address.port, address.host);
    await once(socket, "listening");
    return { ...receiver, close: () => socket.close() };
  }
  const sockets = new Set<Socket>();
  const accept = (socket: Socket) => {
    sockets.add(socket.on("error", () => {}));
    if (transport === "tcp")
      createInterface(socket)
        .on("line", receive)
        .on("error", () => {});
    else
      readFrames(
        socket.on("close", () => socket.bytesRead === 0 && rejections++),
        receive,
      );
  };
  const server = transport === "tcp" ? createServer(accept) : createTlsServer(transport, accept);
  await once(server.on("tlsClientError", () => rejections++).listen(address), "listening");
  const close = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { ...receiver, close };
}
