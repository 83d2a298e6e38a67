import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { acmeIdentity } from "../../../components/proxy/acme-account";
import { testCertificate } from "../../../templates/haproxy/test/certificate";
import { type HostCertificate, isDue, withFailure } from "./host-certificate";
import { orderCertificate } from "./order";

const minuteMs = 60_000;

describe("a failed order", () => {
  it("is retried after a minute, backing off to once a day", () => {
    let known: HostCertificate | undefined;
    let now = 0;
    for (const minutes of [1, 4, 16, 64, 256, 1024, 1440, 1440]) {
      known = withFailure(known, "no such host", now);
      now += minutes * minuteMs;
      expect([isDue(known, now - 1, false), isDue(known, now, false)]).toEqual([false, true]);
    }
  });

  it("waits as long as the CA asks, up to eight days, and at least its own delay", () => {
    const minutes = (asked: number) => withFailure(undefined, "limit", 0, asked * minuteMs).retryAt / minuteMs;
    expect([0.5, 3000, 1e9].map(minutes)).toEqual([1, 3000, 8 * 1440]);
  });

  it("waits an hour when an earlier release recorded it", () => {
    const known = { triedAt: 0, problem: "no such host" };
    expect([isDue(known, 59 * minuteMs, false), isDue(known, 60 * minuteMs, false)]).toEqual([false, true]);
  });
});

it.each([
  ["/directory", "120", 120_000],
  ["/nonce", "Sun, 01 Jan 2040 01:00:00 GMT", 3_600_000],
  ["/order", "86400", 86_400_000],
  ["/order", "soon", undefined],
])("reports the Retry-After of a rate limit at %s: %s", async (limited, header, retryAfterMs) => {
  const pem = await testCertificate("localhost");
  const server = createServer({ cert: pem, key: pem }, ({ url }, response) => {
    if (url === limited) return void response.writeHead(429, { "retry-after": header }).end();
    const directory = { newNonce: `${base}/nonce`, newAccount: `${base}/account`, newOrder: `${base}/order` };
    response.writeHead(200, { "replay-nonce": "n", location: `${base}/account/1` }).end(JSON.stringify(directory));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const base = `https://localhost:${(server.address() as AddressInfo).port}`;
  vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2040-01-01T00:00:00Z") });
  onTestFinished(() => {
    vi.useRealTimers();
    server.close().closeAllConnections();
  });
  const { key } = acmeIdentity("a secret");
  const account = { directory: `${base}/directory`, ca: pem, email: "a@example.org", key, hosts: [], zookeeper: "" };
  await expect(orderCertificate(account, "shop.example")).rejects.toMatchObject({
    message: expect.stringContaining("429"),
    retryAfterMs,
  });
});
