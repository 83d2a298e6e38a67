import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Server as SshServer } from "ssh2";
import { expect, it, onTestFinished } from "vitest";
import { SshConnection, type SshTarget } from "./connection";
import { generateKeyPair } from "./key-pair";

async function targetAt(server: Server): Promise<SshTarget> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const folder = mkdtempSync(join(tmpdir(), "drover-ssh-"));
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  const { port } = server.address() as AddressInfo;
  return {
    ...{ hostname: "ops100", stack: "ci", address: "127.0.0.1", port, user: "drover" },
    ...{ privateKey: generateKeyPair().private, hostKeyAlias: "ops100", knownHostsFile: join(folder, "known_hosts") },
  };
}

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
