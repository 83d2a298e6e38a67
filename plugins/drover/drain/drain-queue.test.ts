import { beforeEach, expect, it, vi } from "vitest";
import { DrainQueue } from "./drain-queue";

// Fake timers do not affect node:timers/promises.
vi.mock("node:timers/promises", () => ({ setTimeout: (ms: number) => new Promise((done) => setTimeout(done, ms)) }));

const slaves = [0, 1, 2, 3].map((n) => ({ hostname: `slave-00${n}`, address: `10.0.0.2${n}` }));
const [zero, one, two, three] = slaves as [Slave, Slave, Slave, Slave];
type Slave = (typeof slaves)[number];

/** The active agents' ids, by address. */
let agents: Map<string, string>;
/** The slaves that got their turn, in order. */
let replaced: string[];
let withoutProxy: Slave[];
beforeEach(() => {
  agents = new Map(slaves.map(({ hostname, address }) => [address, `${hostname} before`]));
  replaced = [];
  withoutProxy = [];
  vi.useFakeTimers();
  return () => vi.useRealTimers();
});

const update = (maxUnavailable: number) => new DrainQueue({ slaves, maxUnavailable, timeoutSeconds: 60 });
const probes = { agents: async () => new Map(agents), serves: async (slave: Slave) => !withoutProxy.includes(slave) };
const recover = ({ hostname, address }: Slave) => agents.set(address, `${hostname} after`);

/** Requests a turn for each slave. Each promise resolves to the error message, if any. */
function requestTurns(rolling: DrainQueue, ...requesting: Slave[]): Promise<unknown>[] {
  return requesting.map((slave) =>
    rolling
      .waitForTurn(slave, probes, () => {})
      .then(
        () => {
          replaced.push(slave.hostname);
          agents.delete(slave.address);
        },
        (error: Error) => error.message,
      ),
  );
}
const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);

it("replaces the next slave only when the previous one has a new agent", async () => {
  requestTurns(update(1), ...slaves);
  await seconds(10);
  expect(replaced).toEqual(["slave-000"]);
  // The old agent is still registered, which does not count as a recovery.
  agents.set(zero.address, "slave-000 before");
  await seconds(10);
  expect(replaced).toHaveLength(1);
  recover(zero);
  await seconds(10);
  expect(replaced).toHaveLength(2);
});

it("replaces up to maxUnavailable slaves at once", async () => {
  requestTurns(update(2), ...slaves);
  await seconds(10);
  expect(replaced).toEqual(["slave-000", "slave-001"]);
});

it("a slave that an earlier update broke blocks the others, and is replaced immediately", async () => {
  agents.delete(zero.address);
  const [second] = requestTurns(update(1), one);
  await seconds(70);
  expect(await second).toMatch(/^cannot replace slave-001: after 60 s, .* no active agent .* on slave-000\./);
  expect(replaced).toEqual([]);

  const rolling = update(1);
  requestTurns(rolling, one, zero);
  await seconds(5);
  expect(replaced).toEqual(["slave-000"]);
});

it("replaces a broken slave first, regardless of its position", async () => {
  agents.delete(three.address);
  const rolling = update(1);
  requestTurns(rolling, zero, three);
  await seconds(10);
  expect(replaced).toEqual(["slave-003"]);
  recover(three);
  await seconds(10);
  expect(replaced).toEqual(["slave-003", "slave-000"]);
});

it("does not wait for new slaves, which are created later", async () => {
  agents.delete(three.address);
  requestTurns(update(1), two);
  await seconds(5);
  expect(replaced).toEqual(["slave-002"]);
});

it("a slave counts as unavailable until its proxy responds", async () => {
  requestTurns(update(1), zero, one);
  await seconds(10);
  withoutProxy = [zero];
  recover(zero);
  await seconds(10);
  expect(replaced).toEqual(["slave-000"]);
  withoutProxy = [];
  await seconds(10);
  expect(replaced).toHaveLength(2);
});

it("waiting slaves fail at once when the update is aborted", async () => {
  const rolling = update(1);
  const [, second] = requestTurns(rolling, zero, one);
  await seconds(5);
  rolling.abortAt(zero);
  await seconds(5);
  expect(await second).toBe("slave-001 was not changed, because the update failed at slave-000");
});
