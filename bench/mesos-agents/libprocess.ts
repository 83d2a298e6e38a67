import { createServer, type IncomingMessage } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { join } from "node:path";
import { readBody } from "@drover/lib/http/body";
import { loadSync } from "protobufjs";

const schema = loadSync(join(__dirname, "messages.proto"));
const PREFIX = "mesos.internal.";
const LIMIT_BYTES = 1024 * 1024;

/** A message by its type in messages.proto; fields are in camel case. */
export type Message = Record<string, unknown>;

/** @param from the sender, as `name@ip:port` */
export type Listener = (type: string, body: Uint8Array, from: string) => void;

export function decode<T>(type: string, body: Uint8Array): T {
  const reader = schema.lookupType(type);
  return reader.toObject(reader.decode(body), { enums: String }) as T;
}

/** An endpoint of Mesos' internal protocol, which posts protobuf messages over HTTP. */
export class Party {
  private readonly server = createServer({ requireHostHeader: false }, (message, response) => {
    this.hear(message).catch(() => {}); // a connection that broke: who sent it sends again
    response.writeHead(202).end();
  });
  /** One connection per address keeps messages in order. */
  private readonly connections = new Map<string, Socket>();

  private constructor(
    private readonly name: string,
    private readonly onMessage: Listener,
  ) {
    // The master would treat a closed idle connection as a disconnected agent.
    Object.assign(this.server, { keepAliveTimeout: 0, headersTimeout: 0, requestTimeout: 0 });
  }

  /** Listens on a free port of 127.0.0.1. */
  static async listen(name: string, onMessage: Listener): Promise<Party> {
    const party = new Party(name, onMessage);
    await new Promise<void>((resolve) => party.server.listen(0, "127.0.0.1", resolve));
    return party;
  }

  /** `name@ip:port` */
  get pid(): string {
    return `${this.name}@127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Sends a message at most once. The protocol has no responses. */
  send(to: string, type: string, message: Message): void {
    const [name, address = ""] = to.split("@");
    const writer = schema.lookupType(type);
    const body = writer.encode(writer.fromObject(message)).finish();
    const head = [
      `POST /${name}/${PREFIX}${type} HTTP/1.1`,
      `Host: ${address}`,
      `User-Agent: libprocess/${this.pid}`,
      `Libprocess-From: ${this.pid}`,
      "Connection: Keep-Alive",
      `Content-Length: ${body.length}`,
    ];
    this.connectionTo(address).write(Buffer.concat([Buffer.from(`${head.join("\r\n")}\r\n\r\n`), body]));
  }

  close(): void {
    for (const socket of this.connections.values()) socket.destroy();
    this.server.close();
    this.server.closeAllConnections();
  }

  private connectionTo(address: string): Socket {
    const known = this.connections.get(address);
    if (known !== undefined && !known.destroyed) return known;
    const [host, port] = address.split(":");
    const socket = connect({ host, port: Number(port), noDelay: true }).on("error", () => {});
    this.connections.set(address, socket);
    return socket;
  }

  private async hear(message: IncomingMessage): Promise<void> {
    const type = message.url?.split(PREFIX)[1] ?? "";
    this.onMessage(type, await readBody(message, LIMIT_BYTES), String(message.headers["libprocess-from"]));
  }
}
