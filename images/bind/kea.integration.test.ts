import { execFile } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { buildTestImage, confinedByHost, docker, testNetwork } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";

const run = promisify(execFile);
const hardwareAddress = "02:00:00:00:00:07";

let dir: string;
let host: string;
let archive: Buffer;
let server: HttpServer;
let kea: string;
let address: string;

/** Publishes a configuration, as config servers do. */
async function publish(text: string): Promise<void> {
  await writeFile(join(dir, "kea-dhcp4.conf"), text);
  const { stdout } = await run("tar", ["-cz", "-C", dir, "kea-dhcp4.conf"], { encoding: "buffer" });
  archive = stdout;
}

/** Reserves an address for the test machine. The relay selects the subnet, which has no id, as Kea 2.2 allowed. */
const reserving = (reserved: string) =>
  JSON.stringify({
    Dhcp4: {
      "interfaces-config": { interfaces: ["eth0"], "dhcp-socket-type": "udp" },
      subnet4: [
        {
          subnet: "192.0.2.0/24",
          relay: { "ip-addresses": [host] },
          reservations: [{ "hw-address": hardwareAddress, "ip-address": reserved }],
        },
      ],
    },
  });

const addressOfKea = () =>
  docker("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", kea);

beforeAll(async () => {
  const image = await buildTestImage("bind");
  const bridge = await testNetwork();
  host = bridge.host;
  dir = await mkdtemp(join(tmpdir(), "kea-"));
  await publish(reserving("192.0.2.7"));
  server = await listen(({ url }, reply) => reply.writeHead(url === "/kea.tar.gz" ? 200 : 404).end(archive), 0, host);
  kea = await docker(
    ...["run", "--detach", "--label", "drover.test=edge", "--network", bridge.name],
    ...["--read-only", "--volume=/run/kea", "--volume=/var/lib/kea", "--security-opt=no-new-privileges"],
    ...confinedByHost("/usr/bin/curl", "/usr/sbin/kea-dhcp4"),
    ...["--cap-drop", "ALL", "--cap-add", "NET_BIND_SERVICE", "--cap-add", "NET_RAW"],
    ...["--env", `CONFIG_URLS=http://${host}:${server.port}`, "--env", "CONFIG_POLL_SECONDS=1", image, "kea"],
  );
  address = await addressOfKea();
}, 120_000);

afterAll(async () => {
  await docker("rm", "--force", "--volumes", kea);
  await server.close(0);
  await rm(dir, { recursive: true });
});

/** The offered address; undefined if there is no offer within a second. */
async function offered(): Promise<string | undefined> {
  const octets = (text: string, separator: string, radix: number) =>
    text.split(separator).map((part) => Number.parseInt(part, radix));
  const discover = Buffer.alloc(240);
  discover.set([1, 1, 6, 1, 0, 0, 0, 9]);
  discover.set(octets(host, ".", 10), 24);
  discover.set(octets(hardwareAddress, ":", 16), 28);
  discover.set([0x63, 0x82, 0x53, 0x63], 236);
  // DHCPDISCOVER, with the relay source port option (RFC 8357). Kea 2.6 drops it unless it has two bytes.
  const options = Buffer.from([53, 1, 1, 82, 4, 19, 2, 0, 0, 255]);
  const socket = createSocket("udp4");
  socket.bind(0, host);
  await once(socket, "listening");
  try {
    socket.send(Buffer.concat([discover, options]), 67, address);
    const [offer] = (await once(socket, "message", { signal: AbortSignal.timeout(1_000) })) as [Buffer];
    return [...offer.subarray(16, 20)].join(".");
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}

it("offers addresses from the pulled configuration, and keeps the last good one", async () => {
  await waitFor("an offer", async () => (await offered()) === "192.0.2.7", 20_000);
  await publish(reserving("192.0.2.8"));
  await waitFor("the next configuration", async () => (await offered()) === "192.0.2.8", 20_000);
  await publish(reserving("198.51.100.1"));
  await waitFor(
    "the rejection",
    async () => (await docker("logs", kea)).includes("rejected the new configuration"),
    20_000,
  );
  expect(await waitFor("an offer", offered, 20_000)).toBe("192.0.2.8");
  expect(await docker("exec", kea, "bash", "-c", "kill -0 $(cat /run/kea/*.pid) && echo healthy")).toBe("healthy");
}, 90_000);

it("fetches the configuration again when the saved one does not load", async () => {
  await publish(reserving("192.0.2.9"));
  await waitFor("the configuration", async () => (await offered()) === "192.0.2.9", 20_000);
  await docker("exec", kea, "sh", "-c", "echo '{ damaged' > /var/lib/kea/current/kea-dhcp4.conf");
  await docker("restart", "--time", "5", kea);
  address = await addressOfKea();
  expect(await waitFor("an offer after the restart", offered, 60_000)).toBe("192.0.2.9");
  expect(await docker("logs", kea)).toContain("the saved configuration does not load");
});
