import { once } from "node:events";
import { createServer } from "node:net";
import { type Connection, Server as SshServer } from "ssh2";
import { expect, it, onTestFinished, vi } from "vitest";
import { get } from "../http/tunnel";
import { SshConnection } from "./connection";
import { generateKeyPair } from "./key-pair";
import { targetAt } from "./test/target";
import { useReadyTimeout } from "./timeouts";

it("fails at once when the server closes the connection during login", async () => {
  const target = await targetAt(createServer((socket) => socket.resume().end("SSH-2.0-stopping\r\n")));
  await expect(SshConnection.connect(target)).rejects.toThrow("(ops100) failed: the server closed the connection");
});

it("times out a tunnel that is neither accepted nor refused", async () => {
  const server = new SshServer({ hostKeys: [generateKeyPair().private] }, (client) => {
    client.on("authentication", (login) => login.accept()).on("tcpip", () => {});
  });
  const connection = await SshConnection.connect(await targetAt(server));
  onTestFinished(() => connection.close());
  await expect(connection.dial("10.0.0.2", 5050, 100)).rejects.toThrow(
    "connection from ops100 to 10.0.0.2:5050 timed out",
  );
});

/** A connection to a server that accepts any login, and passes its client to `serve`. */
async function connectionTo(serve: (client: Connection) => void): Promise<SshConnection> {
  const server = new SshServer({ hostKeys: [generateKeyPair().private] }, (client) => {
    serve(client.on("error", () => {}).on("authentication", (login) => login.accept()));
  });
  const connection = await SshConnection.connect(await targetAt(server));
  onTestFinished(() => connection.close());
  return connection;
}

it.each<[string, (client: Connection) => void, (connection: SshConnection) => Promise<unknown>]>([
  ["a command starts", (client) => client.on("session", () => client.end()), (ssh) => ssh.exec("true", 60_000)],
  [
    "a command runs",
    (client) => client.on("session", (accept) => accept().on("exec", (start) => start() && client.end())),
    (ssh) => ssh.exec("true", 60_000),
  ],
  ["a tunnel opens", (client) => client.on("tcpip", () => client.end()), (ssh) => ssh.dial("10.0.0.2", 80)],
  [
    "a request is in a tunnel",
    (client) => client.on("tcpip", (accept) => accept().once("data", () => client.end())),
    (ssh) => get((address, port) => ssh.dial(address, port), "10.0.0.2", 80, "/", 60_000),
  ],
])("names the machine when the connection is lost while %s, and afterwards", async (_when, serve, work) => {
  const connection = await connectionTo(serve);
  const lost = "SSH to ops100 was lost: the server closed the connection";
  await expect(work(connection)).rejects.toThrow(lost);
  await expect(work(connection)).rejects.toThrow(lost);
});

it("times out a command whose session never opens", async () => {
  const connection = await connectionTo((client) => client.on("session", () => {}));
  await expect(connection.exec("true", 100)).rejects.toThrow("`true` on ops100 timed out after 0.1 s");
});

it.each([
  [300, undefined, 10],
  [20, undefined, 10],
  [1800, undefined, 60],
  [1800, 2_000, 2],
])("with readyTimeoutSeconds %i and the timeout %s, a login may take %i s", async (setting, timeoutMs, seconds) => {
  const server = createServer((socket) => socket.on("error", () => {}));
  const target = await targetAt(server);
  useReadyTimeout(setting);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    vi.useRealTimers();
    useReadyTimeout(300);
  });
  const failed = vi.fn();
  const greeted = once(server, "connection").then(([socket]) => once(socket, "data"));
  SshConnection.connect(target, timeoutMs).catch(failed);
  await greeted;
  await vi.advanceTimersByTimeAsync(seconds * 1000 - 1);
  expect(failed).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(String(failed.mock.calls)).toContain("Timed out while waiting for handshake");
});
