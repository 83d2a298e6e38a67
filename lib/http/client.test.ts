import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { openRequest, readText, sendRequest } from "./client";

const timeoutMs = 60_000;

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("sends JSON with any method and returns a redirect without following it", async () => {
  const url = await serve(async (request, response) => {
    response.writeHead(307, { location: "/other" });
    response.end(`${request.headers["content-type"]} ${await readText(request)}`);
  });
  expect(await sendRequest(url, { method: "DELETE", json: ["é"], timeoutMs })).toMatchObject({
    status: 307,
    headers: { location: "/other" },
    body: 'application/json ["é"]',
  });
});

it("times out when the headers or the end of the body never arrive", async () => {
  const url = await serve((request, response) => request.url === "/partial" && response.write("x"));
  const options = { timeoutMs: 50 };
  await expect(sendRequest(`${url}/?token=secret`, options)).rejects.toThrow(/^no response from [\d.:]+\/ in 50 ms$/);
  await expect(sendRequest(`${url}/partial`, options)).rejects.toMatchObject({ code: "ETIMEDOUT" });
  await expect(openRequest(`${url}/partial`, options).then(readText)).rejects.toMatchObject({ code: "ETIMEDOUT" });
});

it("rejects a truncated response", async () => {
  const url = await serve((_request, response) => response.write("x", () => response.destroy()));
  await expect(sendRequest(url, { timeoutMs })).rejects.toMatchObject({ code: "ECONNRESET" });
});
