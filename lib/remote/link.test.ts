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

it("tunnels through an adopted connection, and does not log in itself when that fails", async () => {
  const machines = vi.fn(() => []);
  const [working, failing] = [new ClusterLink(machines), new ClusterLink(machines)];
  working.adopt(Promise.resolve({ dial: async (address, port) => `${address}:${port}` }));
  failing.adopt(Promise.reject(new Error("no login")));
  expect(await working.dial("10.0.0.2", 5051)).toBe("10.0.0.2:5051");
  for (const port of [5051, 5052]) await expect(failing.dial("10.0.0.2", port)).rejects.toThrow("no login");
  expect(machines).not.toHaveBeenCalled();
});
