import { appOf } from "@drover/lib/marathon/test/sample-app";
import type { AppDefinition } from "@drover/lib/marathon/types";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Agent, SimulatedOffers } from "../test/simulated-offers";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A new leader waits for a second agent, also where there is none. */
async function placed(app: AppDefinition, agents: readonly Agent[]): Promise<number[]> {
  const offers = new SimulatedOffers(agents);
  offers.want(app);
  await offers.settle();
  vi.advanceTimersByTime(1_500);
  return offers.settle();
}

const roomy = (length: number) => new SimulatedOffers(Array.from({ length }, () => ({ zone: "a", room: 1_000 })));
const service = (instances: number, more = {}) => appOf({ instances, cpus: 1, portDefinitions: [], ...more });
const cluster = (rooms: fc.Arbitrary<number>) =>
  fc.array(fc.record({ zone: fc.constantFrom("a", "b", "c"), room: rooms }), { minLength: 1, maxLength: 9 });

test("on any cluster no agent has two instances more than one that has room for another", async () => {
  await fc.assert(
    fc.asyncProperty(cluster(fc.nat(8)), fc.integer({ min: 1, max: 40 }), async (agents, wanted) => {
      const counts = await placed(service(wanted), agents);
      const all = counts.reduce((sum, each) => sum + each, 0);
      expect(all).toBe(
        Math.min(
          wanted,
          agents.reduce((sum, { room }) => sum + room, 0),
        ),
      );
      const open = counts.filter((count, index) => count < (agents[index]?.room ?? 0));
      expect(Math.max(...counts)).toBeLessThanOrEqual(Math.min(...open, Number.POSITIVE_INFINITY) + 1);
    }),
  );
});

test("with room everywhere a lost machine or a lost zone takes no more than its share", async () => {
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 30 }), async (perZone, wanted) => {
      const zones = ["a", "b", "c"];
      const agents = zones.flatMap((zone) => Array.from({ length: perZone }, () => ({ zone, room: 100 })));
      const counts = await placed(service(wanted), agents);
      expect(Math.max(...counts)).toBe(Math.ceil(wanted / agents.length));
      const inZone = (zone: string) => counts.reduce((sum, each, i) => sum + (agents[i]?.zone === zone ? each : 0), 0);
      expect(Math.max(...zones.map(inZone))).toBe(Math.ceil(wanted / zones.length));
    }),
  );
});

test("a large app finds its places in one round of offers", async () => {
  const offers = roomy(2);
  offers.want(service(500));
  expect(await offers.round([0, 1])).toEqual([250, 250]);
});

test("offers that come one by one, in any order and after any silence, spread an app as well", async () => {
  const order = fc.array(fc.nat(4), { maxLength: 8 });
  await fc.assert(
    fc.asyncProperty(order, fc.integer({ min: 1, max: 30 }), async (early, wanted) => {
      const [offers, all] = [roomy(5), [0, 1, 2, 3, 4]];
      await offers.round(all);
      vi.advanceTimersByTime(3_600_000);
      offers.want(service(wanted));
      let counts: number[] = [];
      for (const agent of [...early, ...all, ...all]) {
        counts = await offers.round([agent]);
        vi.advanceTimersByTime(50);
      }
      expect(offers.queue.isEmpty()).toBe(true);
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
    }),
  );
});

test("two instances share no zone because its offers come first, only when the other zone is lost", async () => {
  const offers = new SimulatedOffers(["a", "a", "b"].map((zone) => ({ zone, room: 5 })));
  await offers.round([0, 1, 2]);
  offers.want(service(2));
  await offers.round([0, 1]);
  expect(await offers.round([2])).toEqual([1, 0, 1]);
  offers.want(service(2, { id: "/next" }));
  await offers.round([0, 1]);
  vi.advanceTimersByTime(1_500);
  expect(await offers.round([0, 1])).toEqual([2, 1, 1]);
});

test.each([
  [1, 1],
  [4, 2],
  [500, 250],
])("of %d instances the first offer that a leader ever gets takes %d at once", async (wanted, taken) => {
  const offers = roomy(2);
  offers.want(service(wanted));
  expect(await offers.round([0])).toEqual([taken, 0]);
  expect(await offers.round([1])).toEqual([taken, wanted - taken]);
});

test("an agent that offers nothing any more is waited for a moment, and only once", async () => {
  const offers = roomy(2);
  await offers.round([0, 1]);
  offers.want(service(40));
  await offers.round([0]);
  expect([await offers.round([0]), offers.refusedMs]).toEqual([[20, 0], 250]);
  vi.advanceTimersByTime(1_500);
  expect(await offers.round([0])).toEqual([40, 0]);
  offers.want(service(4, { id: "/next" }));
  expect(await offers.round([0])).toEqual([44, 0]);
});

test("an agent that does not fit is not waited for", async () => {
  const offers = roomy(2);
  offers.want(service(4, { constraints: [["hostname", "IS", "node0"]] }));
  await offers.round([1]);
  expect(await offers.round([0])).toEqual([4, 0]);
});

test("constraints rule", async () => {
  const agents = ["a", "b", "b"].map((zone) => ({ zone, room: 5 }));
  expect(await placed(service(7, { constraints: [["hostname", "UNIQUE"]] }), agents)).toEqual([1, 1, 1]);
  expect(await placed(service(3, { constraints: [["@zone", "UNIQUE"]] }), agents)).toEqual([1, 1, 0]);
  expect(await placed(service(4, { constraints: [["zone", "CLUSTER", "a"]] }), agents)).toEqual([4, 0, 0]);
  expect(await placed(service(4, { constraints: [["zone", "GROUP_BY", "2"]] }), agents)).toEqual([2, 1, 1]);
});

test("while an agent is waited for, all offers that might do are soon back, not only the best", async () => {
  const offers = roomy(3);
  await offers.round([0, 1, 2]);
  offers.want(service(3));
  await offers.round([0, 1]);
  expect(await offers.round([0, 1])).toEqual([1, 1, 0]);
  expect(offers.refusedMs).toBe(250);
});
