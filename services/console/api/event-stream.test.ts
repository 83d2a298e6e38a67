import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { listen } from "@drover/lib/http/server";
import { rawClient } from "@drover/lib/test/raw-client";
import { expect, it, onTestFinished } from "vitest";
import { EventStream } from "./event-stream";

async function openRequest() {
  const { server, port, close } = await listen(() => {}, 0, "127.0.0.1");
  onTestFinished(() => close(0));
  const request = once(server, "request");
  const browser = await rawClient(port, "127.0.0.1", "GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  return { browser, response: (await request)[1] as ServerResponse };
}

it("aborts when the browser disconnected before the stream started", async () => {
  const { browser, response } = await openRequest();
  browser.destroy();
  await once(response, "close");
  await once(new EventStream(response).closed, "abort");
});

it("ignores a message sent after end() while data is still unread", async () => {
  const { browser, response } = await openRequest();
  const stream = new EventStream(response);
  stream.send("0".repeat(7_000_000));
  stream.end();
  stream.send("1");
  browser.resume();
  await expect(once(response, "close")).resolves.toEqual([]);
});
