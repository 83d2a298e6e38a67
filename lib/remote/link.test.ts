import { once } from "node:events";
import { createServer } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { targetAt } from "../ssh/test/target";
import { ClusterLink } from "./link";

it.each([
  ["timed out", 10_000, 1],
  ["was closed at once", 0, 2],
])("a login that %s is repeated by the next request only if that costs little", async (_, lastsMs, expected) => {
  let logins = 0;
  const server = createServer(async (socket) => {
    logins++;
    await once(socket, "data");
    vi.advanceTimersByTime(lastsMs);
    socket.destroy();
  });
  const link = new ClusterLink([await targetAt(server)]);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const request = () => expect(link.dial("10.0.0.2", 5050)).rejects.toThrow("(ops100) failed");
  await request();
  await request();
  expect(logins).toBe(expected);
  vi.advanceTimersByTime(1_000);
  await request();
  expect(logins).toBe(expected + 1);
});
