import { createServer } from "node:net";
import { Server as SshServer } from "ssh2";
import { expect, it, onTestFinished } from "vitest";
import { SshConnection } from "./connection";
import { generateKeyPair } from "./key-pair";
import { targetAt } from "./test/target";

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
