import { createSocket, type Socket } from "node:dgram";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { get } from "node:https";
import { join } from "node:path";
import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { waitFor } from "@drover/lib/test/wait";
import { decode, encode } from "dns-packet";
import { exec } from "../../../cli/host/exec";
import { cacheDir } from "../../../cli/host/paths";
import { findGo } from "../../../cli/steps/go";
import { goCaches } from "../../../cli/steps/pulumi";
import { testCertificate } from "../../../templates/haproxy/test/certificate";

const version = "v2.8.0";
const folder = join(cacheDir, `pebble-${version}`);

/** Let's Encrypt's small server for tests of ACME clients; built from its Go module the first time. */
async function pebbleProgram(): Promise<string> {
  const program = join(folder, "pebble");
  if (!existsSync(program)) {
    const go = await findGo(() => {});
    const env = { ...goCaches, GOBIN: folder, CGO_ENABLED: "0" };
    await exec(go, ["install", `github.com/letsencrypt/pebble/v2/cmd/pebble@${version}`], { limitMs: 600_000, env });
  }
  return program;
}

/** A certificate authority that asks at a port of this computer whose a host name is. */
export class Pebble {
  private constructor(
    readonly directory: string,
    /** Its own certificate. */
    readonly ca: string,
    private readonly server: ServerProcess,
    private readonly names: Socket,
  ) {}

  /**
   * @param dir for its files
   * @param httpPort where it asks
   * @param lost host names that lead nowhere; all others lead to this computer
   */
  static async start(dir: string, httpPort: number, lost: readonly string[]): Promise<Pebble> {
    const [port, management, namesPort] = [await freePort(), await freePort(), await freePort()];
    const names = createSocket("udp4");
    names.on("message", (message, peer) => {
      const { id, questions = [] } = decode(message);
      const [{ name, type } = { name: "", type: "A" as const }] = questions;
      const answers = type === "A" && !lost.includes(name) ? [{ name, type, ttl: 1, data: "127.0.0.1" }] : [];
      names.send(encode({ id, type: "response", questions, answers }), peer.port, peer.address);
    });
    names.bind(namesPort, "127.0.0.1");

    const pem = await testCertificate("localhost");
    const file = join(dir, "pebble.pem");
    await writeFile(file, pem);
    const pebble = {
      ...{ listenAddress: `127.0.0.1:${port}`, managementListenAddress: `127.0.0.1:${management}` },
      ...{ certificate: file, privateKey: file, httpPort, tlsPort: await freePort() },
      profiles: { default: { description: "90 days", validityPeriod: 90 * 24 * 3600 } },
    };
    const config = join(dir, "pebble.json");
    await writeFile(config, JSON.stringify({ pebble }));
    const args = ["-config", config, "-dnsserver", `127.0.0.1:${namesPort}`];
    const server = new ServerProcess("Pebble", port, args, { PEBBLE_VA_NOSLEEP: "1" }, await pebbleProgram());
    const directory = `https://localhost:${port}/dir`;
    const answers = () =>
      new Promise<boolean>((resolve) => {
        get(directory, { ca: pem }, (answer) => resolve(answer.resume().statusCode === 200)).on("error", () =>
          resolve(false),
        );
      });
    await waitFor("Pebble", answers, 60_000);
    return new Pebble(directory, pem, server, names);
  }

  async stop(): Promise<void> {
    this.names.close();
    await this.server.end("SIGTERM");
  }
}
