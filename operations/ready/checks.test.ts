import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { PassThrough } from "node:stream";
import { volumesPort } from "@drover/lib/ports";
import { useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { expect, it, onTestFinished, vi } from "vitest";
import { checkSlaveServices, slavesRegistered, zooKeeperMode } from "./checks";

/** A mock master or proxy. */
async function serve(respond: () => { status: number; body?: unknown }): Promise<number> {
  const server = createServer((_request, response) => {
    const { status, body = {} } = respond();
    response.writeHead(status).end(JSON.stringify(body));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

it("reports a registered slave whose proxy is down, including a scale set member", async () => {
  const slaves = ["10.0.0.20", "10.0.0.21"].map((hostname) => ({ hostname, active: true }));
  const master = await serve(() => ({ status: 200, body: { slaves } }));
  const proxy = await serve(() => ({ status: 200 }));
  const closed = 1;
  const ports: Record<string, number> = { "10.0.0.10": master, "10.0.0.20": proxy, "10.0.0.21": closed };
  const dial = async (address: string) => connect(ports[address] ?? closed, "127.0.0.1");

  const leader = { hostname: "ops100", address: "10.0.0.10" };
  const found = await slavesRegistered(dial, leader, [{ hostname: "slave-000", address: "10.0.0.20" }], 2);
  expect(found.map(({ hostname }) => hostname)).toEqual(["slave-000", "10.0.0.21"]);
  await expect(checkSlaveServices(dial, found)).rejects.toThrow("the proxy on 10.0.0.21 is not serving: ");
  ports["10.0.0.21"] = proxy;
  await checkSlaveServices(dial, found);
});

it("reports a slave whose volume driver is down, and accepts one that asks for a login", async () => {
  const ports = { 80: await serve(() => ({ status: 200 })), [volumesPort]: 1 };
  const dial = async (_address, port) => connect(ports[port], "127.0.0.1");
  const slaves = [{ hostname: "slave-000", address: "10.0.0.20" }];
  await expect(checkSlaveServices(dial, slaves)).rejects.toMatchObject({
    message: expect.stringContaining("the volume driver on slave-000 is not running: "),
    container: "volumes",
  });
  ports[volumesPort] = await serve(() => ({ status: 401 }));
  await checkSlaveServices(dial, slaves);
});

it("a probe waits for a slow SSH login once drover:readyTimeoutSeconds is raised", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    vi.useRealTimers();
    useReadyTimeout(300);
  });
  const server = () => new PassThrough({ transform: (_query, _encoding, done) => done() });
  const probe = async () => {
    const stream = server();
    stream.push("Mode: standalone\n");
    stream.push(null);
    const dial = () => new Promise<PassThrough>((resolve) => setTimeout(resolve, 5_000, stream));
    const mode = zooKeeperMode(dial, { hostname: "ops100", address: "10.0.0.10" }).catch(({ message }) => message);
    await vi.advanceTimersByTimeAsync(5_000);
    return mode;
  };
  expect(await probe()).toBe("ops100: no response within 3 s");
  useReadyTimeout(900);
  expect(await probe()).toBe("standalone");
});
