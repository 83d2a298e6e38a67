import type { RequestListener } from "node:http";
import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { openRequest, sendRequest } from "@drover/lib/http/client";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { expect, it, onTestFinished } from "vitest";
import type { Leader } from "../leader/leader";
import { readSettings } from "../settings";
import { apiListener } from "./api-server";

/** @returns `host:port` */
async function serve(listener: RequestListener): Promise<string> {
  const server = await listen(listener, 0, "127.0.0.1");
  onTestFinished(() => server.close(0));
  return `127.0.0.1:${server.port}`;
}

/** Starts an instance: a standby of `leader`, or else the leader. @returns its URL */
async function start(environment: Record<string, string>, leader?: string): Promise<string> {
  const { settings } = readSettings({ MARATHON_MASTER: "master:5050", ...environment });
  const [address, log] = ["self:8080", createLogger("marathon", "silent")];
  const leadership = leader ? { address: leader } : { address, leader: {} as Leader };
  return `http://${await serve(apiListener({ settings, address, leadership, log, abdicate() {} }))}`;
}

const timeoutMs = 60_000;

it("a standby relays the event stream to a client behind a proxy, and redirects other clients", async () => {
  let send = (_: string) => {};
  const leader = await serve((_, response) => {
    response.writeHead(200, { "Content-Type": "text/event-stream" }).flushHeaders();
    send = (text) => void response.end(text);
  });
  const events = `${await start({ MARATHON_LEADER_PROXY_READ_TIMEOUT: "1" }, leader)}/v2/events`;
  expect((await sendRequest(events, { timeoutMs })).status).toBe(302);

  const stream = await openRequest(new URL(events), { timeoutMs, headers: { "x-forwarded-for": "192.0.2.1" } });
  expect(stream.statusCode).toBe(200);
  // Longer than the read timeout of other requests.
  await new Promise((resolve) => setTimeout(resolve, 20));
  send("event: one\r\n\r\n");
  expect((await stream.toArray()).join("")).toBe("event: one\r\n\r\n");
});

it("returns the routes of a route controller that is in sync, with either password of a rotation", async () => {
  const stale = await serve((_, response) => response.writeHead(503).end());
  const current = await serve(
    withBasicAuth((_, response) => void response.end('{"workloads":{}}'), [{ user: "new", password: "b" }], "/ping"),
  );
  const routesAt = async (...edges: string[]) => {
    const urls = edges.map((edge) => `http://${edge}`).join(",");
    const marathon = await start(urls ? { MARATHON_EDGE_URLS: urls, MARATHON_EDGE_CREDENTIALS: "old:a\nnew:b" } : {});
    expect((await sendRequest(`${marathon}/config`, { timeoutMs })).body).not.toContain("edge_credentials");
    return sendRequest(`${marathon}/v2/routes`, { timeoutMs });
  };
  expect(await routesAt(stale, current)).toMatchObject({ status: 200, body: '{"workloads":{}}' });
  expect(await routesAt(stale)).toMatchObject({ status: 424, body: expect.stringContaining("returned 503") });
  expect((await routesAt()).status).toBe(404);
});
