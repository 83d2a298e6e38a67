import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { downAfterSeconds, SlavesCheck } from "./slaves-check";

const leader = { hostname: "ops100", address: "10.0.0.10" };
const first = { hostname: "slave-000", address: "10.0.0.20" };
const second = { hostname: "slave-001", address: "10.0.0.21" };
const slaves = [first, second];

/** By default, the second slave is down. */
async function cluster({ registered = [first], running = [first], earlier = slaves, openPort = 0 }) {
  const body = JSON.stringify({ slaves: registered.map(({ address }) => ({ hostname: address, active: true })) });
  const server = createServer((_request, response) => response.end(body)).listen(0, "127.0.0.1");
  await once(server, "listening");
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
  });
  const dial = async (address, port) => {
    if (port !== openPort && ![leader, ...running].some((each) => each.address === address))
      throw new Error("no route");
    return connect((server.address() as AddressInfo).port, "127.0.0.1");
  };
  const progress = vi.fn();
  const check = new SlavesCheck({ slaves, slaveCount: slaves.length }, earlier, progress);
  const checkAfter = async (seconds) => {
    vi.advanceTimersByTime(seconds * 1000);
    // The run that gives up on a slave still fails.
    const run = () => check.run(dial, leader);
    await run().catch(run);
  };
  return { checkAfter, progress };
}

it.each([
  ["has dropped", [first]],
  ["still lists", slaves],
])("waits for a down slave that Mesos %s, and then passes with a warning", async (_, registered) => {
  const { checkAfter, progress } = await cluster({ registered });
  // The time before the first probe does not count.
  await expect(checkAfter(60)).rejects.toThrow("slave-001");
  await expect(checkAfter(downAfterSeconds / 2)).rejects.toThrow("slave-001");
  await checkAfter(downAfterSeconds / 2);
  expect(progress.mock.calls).toEqual([["slave-001 is unreachable. The update continues without it", "warning"]]);
});

it.each([
  ["an added slave", { earlier: [first] }],
  ["a slave on which only SSH answers", { openPort: 22 }],
  ["a slave on which only the proxy answers", { openPort: 80 }],
  ["the last slave", { registered: [], running: [] }],
])("keeps waiting for %s", async (_, options) => {
  const { checkAfter } = await cluster(options);
  await expect(checkAfter(0)).rejects.toThrow("slave-001");
  await expect(checkAfter(downAfterSeconds)).rejects.toThrow("slaves not registered yet: slave-001");
});
