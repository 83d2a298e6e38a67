import { appOf } from "@drover/lib/marathon/test/sample-app";
import type { AppDefinition } from "@drover/lib/marathon/types";
import fc from "fast-check";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type Agent, SimulatedOffers } from "../test/simulated-offers";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Advances the clock, because a new leader waits for a second agent even if there is none. */
async function placed(app: AppDefinition, agents: readonly Agent[]): Promise<number[]> {
  const offers = new SimulatedOffers(agents);
  offers.enqueue(app);
  await offers.settle();
  vi.advanceTimersByTime(1_500);
  return offers.settle();
}

const largeCluster = (length: number) =>
  new SimulatedOffers(Array.from({ length }, () => ({ zone: "a", capacity: 1_000 })));
const service = (instances: number, more = {}) => appOf({ instances, cpus: 1, portDefinitions: [], ...more });
const cluster = (capacities: fc.Arbitrary<number>) =>
  fc.array(fc.record({ zone: fc.constantFrom("a", "b", "c"), capacity: capacities }), { minLength: 1, maxLength: 9 });

it("instance counts differ by at most one between agents with free capacity", async () => {
  await fc.assert(
    fc.asyncProperty(cluster(fc.nat(8)), fc.integer({ min: 1, max: 40 }), async (agents, wanted) => {
      const counts = await placed(service(wanted), agents);
      const all = counts.reduce((sum, each) => sum + each, 0);
      expect(all).toBe(
        Math.min(
          wanted,
          agents.reduce((sum, { capacity }) => sum + capacity, 0),
        ),
      );
      const open = counts.filter((count, index) => count < (agents[index]?.capacity ?? 0));
      expect(Math.max(...counts)).toBeLessThanOrEqual(Math.min(...open, Number.POSITIVE_INFINITY) + 1);
    }),
  );
});

it("an agent that is first offered to another of Marathon's roles still gets its share", async () => {
  const offers = largeCluster(3);
  offers.enqueue(service(6));
  await offers.round([0, 1, 2], { 2: "other" });
  await offers.round([0, 1]);
  expect(await offers.settle()).toEqual([2, 2, 2]);
});

it("instances are spread evenly over agents and zones when capacity allows", async () => {
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 30 }), async (perZone, wanted) => {
      const zones = ["a", "b", "c"];
      const agents = zones.flatMap((zone) => Array.from({ length: perZone }, () => ({ zone, capacity: 100 })));
      const counts = await placed(service(wanted), agents);
      expect(Math.max(...counts)).toBe(Math.ceil(wanted / agents.length));
      const inZone = (zone: string) => counts.reduce((sum, each, i) => sum + (agents[i]?.zone === zone ? each : 0), 0);
      expect(Math.max(...zones.map(inZone))).toBe(Math.ceil(wanted / zones.length));
    }),
  );
});

it("a large app is placed in one round of offers", async () => {
  const offers = largeCluster(2);
  offers.enqueue(service(500));
  expect(await offers.round([0, 1])).toEqual([250, 250]);
});

it("instances are spread evenly when offers arrive one at a time, in any order", async () => {
  const order = fc.array(fc.nat(4), { maxLength: 8 });
  await fc.assert(
    fc.asyncProperty(order, fc.integer({ min: 1, max: 30 }), async (early, wanted) => {
      const [offers, all] = [largeCluster(5), [0, 1, 2, 3, 4]];
      await offers.round(all);
      vi.advanceTimersByTime(3_600_000);
      offers.enqueue(service(wanted));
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

it("two instances share a zone only if the other zone makes no offers", async () => {
  const offers = new SimulatedOffers(["a", "a", "b"].map((zone) => ({ zone, capacity: 5 })));
  await offers.round([0, 1, 2]);
  offers.enqueue(service(2));
  await offers.round([0, 1]);
  expect(await offers.round([2])).toEqual([1, 0, 1]);
  offers.enqueue(service(2, { id: "/next" }));
  await offers.round([0, 1]);
  vi.advanceTimersByTime(1_500);
  expect(await offers.round([0, 1])).toEqual([2, 1, 1]);
});

it.each([
  [1, 1],
  [4, 2],
  [500, 250],
])("with %d pending instances, a new leader's first offer takes %d", async (wanted, taken) => {
  const offers = largeCluster(2);
  offers.enqueue(service(wanted));
  expect(await offers.round([0])).toEqual([taken, 0]);
  expect(await offers.round([1])).toEqual([taken, wanted - taken]);
});

it("an agent that stops offering delays placement briefly, and only once", async () => {
  const offers = largeCluster(2);
  await offers.round([0, 1]);
  offers.enqueue(service(40));
  await offers.round([0]);
  expect([await offers.round([0]), offers.declinedMs]).toEqual([[20, 0], 250]);
  vi.advanceTimersByTime(1_500);
  expect(await offers.round([0])).toEqual([40, 0]);
  offers.enqueue(service(4, { id: "/next" }));
  expect(await offers.round([0])).toEqual([44, 0]);
});

it("an agent that does not match does not delay placement", async () => {
  const offers = largeCluster(2);
  offers.enqueue(service(4, { constraints: [["hostname", "IS", "node0"]] }));
  await offers.round([1]);
  expect(await offers.round([0])).toEqual([4, 0]);
});

it("constraints take precedence over spreading", async () => {
  const agents = ["a", "b", "b"].map((zone) => ({ zone, capacity: 5 }));
  expect(await placed(service(7, { constraints: [["hostname", "UNIQUE"]] }), agents)).toEqual([1, 1, 1]);
  expect(await placed(service(3, { constraints: [["@zone", "UNIQUE"]] }), agents)).toEqual([1, 1, 0]);
  expect(await placed(service(4, { constraints: [["zone", "CLUSTER", "a"]] }), agents)).toEqual([4, 0, 0]);
  expect(await placed(service(4, { constraints: [["zone", "GROUP_BY", "2"]] }), agents)).toEqual([2, 1, 1]);
});

it("while waiting for an agent, all candidate offers are declined only briefly", async () => {
  const offers = largeCluster(3);
  await offers.round([0, 1, 2]);
  offers.enqueue(service(3));
  await offers.round([0, 1]);
  expect(await offers.round([0, 1])).toEqual([1, 1, 0]);
  expect(offers.declinedMs).toBe(250);
});
