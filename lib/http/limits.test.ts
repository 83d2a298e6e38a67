import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { rawClient, trickle } from "../test/raw-client";
import { waitFor } from "../test/wait";
import { defaultLimits, type Limits, limitedServer } from "./limits";
import { json, text } from "./reply";
import { Router } from "./router";

const [greedy, other] = ["127.0.0.2", "127.0.0.3"];
/** Larger than the kernel buffers for a client that does not read. */
const large = Buffer.alloc(32_000_000);
const get = (path: string) => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`;
const post = (length: number) => `POST / HTTP/1.1\r\nHost: a\r\nContent-Length: ${length}\r\n\r\n`;
const next = async (socket: Socket) => String(await once(socket, "data"));

async function serve(limits: Partial<Limits>) {
  const streams: ServerResponse[] = [];
  const sockets: Socket[] = [];
  const router = new Router()
    .on("GET", "/", () => text("served"))
    .on("GET", "/large", () => ({ status: 200, body: large }))
    .on("GET", "/events", ({ response }) => void streams.push(response))
    .on("POST", "/", async (context) => json(typeof (await context.json())));
  const server = limitedServer(router.handle, { ...defaultLimits, ...limits });
  await once(server.on("connection", (socket) => sockets.push(socket)).listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const open = (from: string, sent = "") => rawClient(port, from, sent);
  const waitForClosed = (count: number) =>
    waitFor(`${count} closed connections`, () => sockets.filter(({ destroyed }) => destroyed).length === count);
  return { port, open, waitForClosed, streams };
}

it("times out slow headers and bodies, but not an idle response stream", async () => {
  const { open, streams } = await serve({ headersTimeoutMs: 500, requestTimeoutMs: 600 });
  const reader = await open(greedy, get("/events"));
  await Promise.all(["GET /", post(100_000)].map(async (prefix) => trickle(await open(greedy, prefix))));
  streams[0]?.write("still here");
  expect(await next(reader)).toContain("still here");
});

it("closes connections of the heaviest address, sparing those with a response in progress", async () => {
  const { open, waitForClosed, streams } = await serve({ connections: 5 });
  const [idle, reader] = [await open(other), await open(greedy, get("/events"))];
  await waitFor("the stream", () => streams[0]);
  for (let count = 0; count < 20; count++) await open(greedy, "GET /");
  await waitForClosed(17);
  idle.write(get("/"));
  expect(await next(idle)).toContain("served");
  expect(await next(await open(greedy, get("/")))).toContain("served");
  streams[0]?.write("still here");
  expect(await next(reader)).toContain("still here");
});

it("lets one address use all connections until another address connects", async () => {
  const { open, waitForClosed, streams } = await serve({ connections: 5 });
  for (let count = 0; count < 5; count++) await open(greedy, get("/events"));
  await waitFor("all streams", () => streams.length === 5);
  expect(await next(await open(other, get("/")))).toContain("served");
  await waitForClosed(1);
});

it.each([
  ["unfinished bodies", post(500_000) + " ".repeat(400_000)],
  ["unread responses", get("/large")],
  ["unread streams", get("/events")],
])("limits the memory of %s without affecting a small request from the same address", async (_, sent) => {
  const { open, waitForClosed, streams } = await serve({ heldBytes: 700_000 });
  const small = await open(greedy, `${post(2)}{`);
  for (let count = 0; count < 6; count++) await open(greedy, sent);
  if (sent === get("/events")) await waitFor("all streams", () => streams.length === 6);
  for (const stream of streams) stream.write(large);
  await waitForClosed(5);
  small.write("}");
  expect(await next(small)).toContain("200 OK");
});

it("serves a response larger than the buffer limit to a client that reads it", async () => {
  const { port } = await serve({ heldBytes: 1000 });
  expect((await (await fetch(`http://127.0.0.1:${port}/large`)).arrayBuffer()).byteLength).toBe(large.length);
});

it("handles pipelined requests one at a time and limits their number", async () => {
  const { open, waitForClosed, streams } = await serve({});
  await open(other, get("/events").repeat(3));
  await waitFor("the first alone", () => streams.length === 1);
  streams[0]?.end();
  await waitFor("the second", () => streams.length === 2);
  await open(greedy, get("/events").repeat(100));
  await waitForClosed(1);
});

it.each([
  [413, `[${"{},".repeat(10_000)}0]`],
  [400, "[".repeat(300) + "]".repeat(300)],
  [200, JSON.stringify('\\"[,'.repeat(20_000))],
])("limits JSON by value count and depth: %i", async (status, body) => {
  const { port } = await serve({});
  expect((await fetch(`http://127.0.0.1:${port}`, { method: "POST", body })).status).toBe(status);
});
