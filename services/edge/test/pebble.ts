import { createSocket, type Socket } from "node:dgram";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { sendRequest } from "@drover/lib/http/client";
import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { waitFor } from "@drover/lib/test/wait";
import { decode, encode } from "dns-packet";
import { exec } from "../../../cli/host/exec";
import { cacheDir } from "../../../cli/host/paths";
import { buildHost } from "../../../cli/steps/build-host";
import { findGo, goCaches } from "../../../offline/go";
import { testCertificate } from "../../../templates/haproxy/test/certificate";

const version = "v2.8.0";
const folder = join(cacheDir, `pebble-${version}`);

/** Let's Encrypt's ACME test server, built from its Go module on first use. */
async function pebbleProgram(): Promise<string> {
  const program = join(folder, "pebble");
  if (!existsSync(program)) {
    const go = await findGo(buildHost(() => {}));
    const env = { ...goCaches(cacheDir), GOBIN: folder, CGO_ENABLED: "0" };
    await exec(go, ["install", `github.com/letsencrypt/pebble/v2/cmd/pebble@${version}`], { timeoutMs: 600_000, env });
  }
  return program;
}

/** A test CA that sends HTTP-01 challenges to a local port. */
export class Pebble {
  private constructor(
    readonly directory: string,
    /** The CA certificate of its HTTPS endpoint. */
    readonly ca: string,
    private readonly server: ServerProcess,
    private readonly dns: Socket,
  ) {}

  /**
   * @param dir the directory for its files
   * @param httpPort the port that challenges are sent to
   * @param unresolvable host names without an address; all others resolve to 127.0.0.1
   */
  static async start(dir: string, httpPort: number, unresolvable: readonly string[]): Promise<Pebble> {
    const [port, management, dnsPort] = [await freePort(), await freePort(), await freePort()];
    const dns = createSocket("udp4");
    dns.on("message", (message, peer) => {
      const { id, questions = [] } = decode(message);
      const [{ name, type } = { name: "", type: "A" as const }] = questions;
      const answers = type === "A" && !unresolvable.includes(name) ? [{ name, type, ttl: 1, data: "127.0.0.1" }] : [];
      dns.send(encode({ id, type: "response", questions, answers }), peer.port, peer.address);
    });
    dns.bind(dnsPort, "127.0.0.1");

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
    const args = ["-config", config, "-dnsserver", `127.0.0.1:${dnsPort}`];
    const server = new ServerProcess("Pebble", port, args, { PEBBLE_VA_NOSLEEP: "1" }, await pebbleProgram());
    const directory = `https://localhost:${port}/dir`;
    const isUp = async () => (await sendRequest(directory, { ca: pem, timeoutMs: 10_000 })).status === 200;
    await waitFor("Pebble", isUp, 60_000);
    return new Pebble(directory, pem, server, dns);
  }

  async stop(): Promise<void> {
    this.dns.close();
    await this.server.end("SIGTERM");
  }
}
