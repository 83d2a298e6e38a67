import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo, Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { SshTarget } from "../connection";
import { generateKeyPair } from "../key-pair";

/** Starts a server on a free port until the test ends. @returns the target that connects to it */
export async function targetAt(server: Server): Promise<SshTarget> {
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
