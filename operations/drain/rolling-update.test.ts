import { beforeEach, expect, it, vi } from "vitest";
import { RollingUpdate } from "./rolling-update";

// Fake timers leave Node's promises of time alone.
vi.mock("node:timers/promises", () => ({ setTimeout: (ms: number) => new Promise((done) => setTimeout(done, ms)) }));

const slaves = [0, 1, 2, 3].map((n) => ({ hostname: `slave-00${n}`, address: `10.0.0.2${n}` }));
const [zero, one, two, three] = slaves as [Slave, Slave, Slave, Slave];
type Slave = (typeof slaves)[number];

/** The active agents, as Mesos would have them: ids by address. */
let agents: Map<string, string>;
/** Who was let go, in that order. */
let gone: string[];
let withoutProxy: Slave[];
beforeEach(() => {
  agents = new Map(slaves.map(({ hostname, address }) => [address, `${hostname} before`]));
  gone = [];
  withoutProxy = [];
  vi.useFakeTimers();
  return () => vi.useRealTimers();
});

const update = (maxUnavailable: number) => new RollingUpdate({ slaves, maxUnavailable, timeoutSeconds: 60 });
const look = { agents: async () => new Map(agents), serves: async (slave: Slave) => !withoutProxy.includes(slave) };
const comesBack = ({ hostname, address }: Slave) => agents.set(address, `${hostname} after`);

/** Has slaves ask for their turn, and gives what becomes of each. */
function ask(rolling: RollingUpdate, ...asking: Slave[]): Promise<unknown>[] {
  return asking.map((slave) =>
    rolling
      .waitForTurn(slave, look, () => {})
      .then(
        () => {
          gone.push(slave.hostname);
          agents.delete(slave.address);
        },
        (error: Error) => error.message,
      ),
  );
}
const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);

it("the next slave goes when the one before has a new agent, however many ask at once", async () => {
  ask(update(1), ...slaves);
  await seconds(10);
  expect(gone).toEqual(["slave-000"]);
  // Its machine is there again, but not its agent: then the old agent, which was only slow to go.
  agents.set(zero.address, "slave-000 before");
  await seconds(10);
  expect(gone).toHaveLength(1);
  comesBack(zero);
  await seconds(10);
  expect(gone).toHaveLength(2);
});

it("as many may be away as the environment says", async () => {
  ask(update(2), ...slaves);
  await seconds(10);
  expect(gone).toEqual(["slave-000", "slave-001"]);
});

it("a slave that an earlier update has broken keeps the others where they are, and goes itself at once", async () => {
  agents.delete(zero.address);
  const [second] = ask(update(1), one);
  await seconds(70);
  expect(await second).toMatch(/^slave-001 was left as it is, since after 60 s .* no agent .* on slave-000\./);
  expect(gone).toEqual([]);

  const rolling = update(1);
  ask(rolling, one, zero);
  await seconds(5);
  expect(gone).toEqual(["slave-000"]);
});

it("a broken slave goes before those that ask with it, whatever its place", async () => {
  agents.delete(three.address);
  const rolling = update(1);
  ask(rolling, zero, three);
  await seconds(10);
  expect(gone).toEqual(["slave-003"]);
  comesBack(three);
  await seconds(10);
  expect(gone).toEqual(["slave-003", "slave-000"]);
});

it("slaves that are new come after those that are made again, and are not waited for", async () => {
  agents.delete(three.address);
  ask(update(1), two);
  await seconds(5);
  expect(gone).toEqual(["slave-002"]);
});

it("a slave is not back before its proxy answers", async () => {
  ask(update(1), zero, one);
  await seconds(10);
  withoutProxy = [zero];
  comesBack(zero);
  await seconds(10);
  expect(gone).toEqual(["slave-000"]);
  withoutProxy = [];
  await seconds(10);
  expect(gone).toHaveLength(2);
});

it("nobody waits for the return of a slave that stays after all", async () => {
  const rolling = update(1);
  const [, second] = ask(rolling, zero, one);
  await seconds(5);
  rolling.abortAt(zero);
  await seconds(5);
  expect(await second).toBe("slave-001 was left as it is: the update ends at slave-000");
});
