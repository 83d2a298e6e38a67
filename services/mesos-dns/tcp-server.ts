import { createServer, type Server, type Socket } from "node:net";
import { FairShare } from "@drover/lib/fair-share";
import { framed, messagesIn } from "./tcp-messages";

/** `queryTimeoutMs` covers sending a response and receiving the whole next query. */
const defaultLimits = { connections: 200, queryTimeoutMs: 30_000 };

/**
 * DNS over TCP. The next query is read only after the previous response is written, so a client that does not read
 * holds at most one response.
 * @param answer returns undefined to send no response
 */
export function tcpServer(
  answer: (query: Buffer, client: string) => Promise<Buffer | undefined>,
  limits = defaultLimits,
): Server {
  const connections = new FairShare(limits.connections, ([oldest]) => oldest?.[0]);
  const serve = async (socket: Socket) => {
    const timer = setTimeout(() => socket.destroy(), limits.queryTimeoutMs);
    socket.once("close", () => clearTimeout(timer));
    for await (const query of messagesIn(socket)) {
      if (socket.destroyed) return;
      timer.refresh();
      const message = await answer(query, socket.remoteAddress ?? "");
      if (message) await new Promise((resolve) => socket.write(framed(message), resolve));
    }
  };
  return createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    serve(socket).catch(() => socket.destroy());
    connections.hold(socket, 1);
  });
}
