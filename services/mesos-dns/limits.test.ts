import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createLogger } from "@drover/lib/log";
import { freePort } from "@drover/lib/test/port";
import { rawClient, trickle } from "@drover/lib/test/raw-client";
import { encode } from "dns-packet";
import { expect, it, onTestFinished, vi } from "vitest";
import { parseConfig } from "./config";
import { DnsServer, tcpServer } from "./dns-server";
import { framed } from "./tcp-messages";

const [greedy, other] = ["127.0.0.2", "127.0.0.3"];
const query = encode({ type: "query", questions: [{ name: "example.org", type: "A" }] });

async function serve(queryTimeoutMs: number) {
  const answer = vi.fn(async () => Buffer.alloc(60_000));
  const server = tcpServer(answer, { connections: 4, queryTimeoutMs }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { server, answer, port: (server.address() as AddressInfo).port };
}

it("serves other clients while one address exhausts the connections", async () => {
  const { port } = await serve(60_000);
  const before = await rawClient(port, other);
  const closed = once((await rawClient(port, greedy)).resume(), "close");
  for (let count = 0; count < 10; count++) await rawClient(port, greedy);
  await closed;
  for (const socket of [before, await rawClient(port, other)]) await once(socket.end(framed(query)), "data");
});

it("closes a connection whose query arrives too slowly", async () => {
  await trickle(await rawClient((await serve(300)).port, greedy));
});

it("stops responding to a client that does not read, and disconnects it", async () => {
  const { server, port, answer } = await serve(300);
  const ended = new Promise((resolve) => server.once("connection", (socket) => socket.once("close", resolve)));
  await rawClient(port, greedy, Buffer.concat(Array(2000).fill(framed(query))));
  await ended;
  expect(answer.mock.calls.length).toBeLessThan(500);
});

it("forwards other clients' queries while one address waits for an unresponsive resolver", async () => {
  const bound = async (address: string) => {
    const socket = createSocket("udp4");
    onTestFinished(() => void socket.close());
    await once(socket.bind(0, address), "listening");
    return socket;
  };
  const [resolver, flood, client] = await Promise.all([bound("127.0.0.1"), bound(greedy), bound(other)]);
  const resolvers = [`127.0.0.1:${resolver.address().port}`];
  const config = parseConfig({ masters: ["127.0.0.1:1"], resolvers, timeout: 30 });
  const [server, port] = [new DnsServer(config, () => undefined, createLogger("test", "silent")), await freePort()];
  await server.listen("127.0.0.1", port);
  onTestFinished(() => server.close());
  let settle = (_outcome: string) => {};
  resolver.on("message", () => settle("forwarded"));
  for (const socket of [flood, client]) socket.on("message", () => settle("refused"));
  const send = (socket: typeof client) =>
    new Promise((resolve) => {
      settle = resolve;
      socket.send(query, port, "127.0.0.1");
    });
  let taken = 0;
  while ((await send(flood)) === "forwarded") taken++;
  expect([taken, await send(client)]).toEqual([250, "forwarded"]);
});
