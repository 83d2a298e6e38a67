import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { onTestFinished } from "vitest";

/** A loopback connection that is closed when the test ends. @param from a source address in 127.0.0.0/8 */
export async function rawClient(port: number, from: string, sent: string | Buffer = ""): Promise<Socket> {
  const socket = connect({ host: "127.0.0.1", port, localAddress: from }).on("error", () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  socket.write(sent);
  return socket;
}

/** Sends a byte every 50 ms until the peer closes the connection. */
export async function trickle(socket: Socket): Promise<void> {
  const timer = setInterval(() => socket.write("a"), 50);
  await new Promise((resolve) => socket.resume().once("close", resolve));
  clearInterval(timer);
}
