import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import type { MachineConfigurator, Plan } from "./machine";
import { Rollout } from "./rollout";

/** Runs a rollout over machines that only record what is done to them. */
async function roll(limit: number, plans: Record<string, Partial<Plan>>, failing?: string) {
  const events: string[] = [];
  const rollout = new Rollout(limit);
  const results = Object.entries(plans).map(([hostname, plan]) => {
    const step = (name: string) => async () => {
      const event = `${hostname} ${name}`;
      const isFirst = !events.includes(event);
      events.push(event);
      await setImmediate();
      if (event === failing && isFirst) throw new Error("it is broken");
    };
    const machine = {
      target: { hostname, stack: "prod" },
      prepare: () => step("prepare")().then(() => ({ actions: [], ...plan })),
      ...Object.fromEntries(["setUp", "apply", "commit", "rollBack"].map((name) => [name, step(name)])),
      verify: async () => {},
      close: () => {},
    } as unknown as MachineConfigurator;
    const gate = { before: step("before"), after: step("after"), close: () => {} };
    return rollout
      .configure(machine, { parts: [], serial: 1, neighbour: "" }, [], gate, () => {})
      .then(
        () => "ok",
        ({ message }: Error) => message,
      );
  });
  return { results: await Promise.all(results), events };
}

function mostAtOnce(events: readonly string[]): number {
  let changing = 0;
  return Math.max(
    ...events.map((event) => (changing += Number(event.endsWith("before")) - Number(event.endsWith("commit")))),
  );
}

it.each([1, 2])("prepares all machines first, then changes %i at a time", async (limit) => {
  const { results, events } = await roll(limit, { a: {}, b: {}, c: {}, d: {} });
  expect(results).toEqual(["ok", "ok", "ok", "ok"]);
  expect(events.slice(0, 4)).toEqual(["a prepare", "b prepare", "c prepare", "d prepare"]);
  expect(mostAtOnce(events)).toBe(limit);
});

it.each(["a apply", "a after"])("rolls back when `%s` fails, and leaves the others alone", async (failing) => {
  const { results, events } = await roll(1, { a: {}, b: {}, c: {} }, failing);
  expect(results).toEqual([
    expect.stringMatching(/^cannot update a: it is broken\na was rolled back.*\n.*drover up prod$/),
    "b was not changed, because the update failed at a",
    "c was not changed, because the update failed at a",
  ]);
  expect(events.slice(-2)).toEqual(["a rollBack", "a after"]);
  expect(events.filter((event) => /^[bc]|commit/.test(event))).toEqual(["b prepare", "c prepare"]);
});

it.each(["a prepare", "a before"])("changes nothing when `%s` fails", async (failing) => {
  const { results, events } = await roll(1, { a: {}, b: {} }, failing);
  expect(results[0]).toContain("It was not changed");
  expect(events.filter((event) => /apply|rollBack/.test(event))).toEqual([]);
});

it("sets up new machines without a turn or a health gate", async () => {
  const { events } = await roll(1, { a: { isNew: true }, b: { isNew: true } });
  expect(events).toEqual(["a prepare", "b prepare", "a setUp", "b setUp"]);
});

it("first finishes the machine that an interrupted update has drained", async () => {
  const { events } = await roll(1, { a: {}, b: { isDrained: true } });
  expect(events.filter((event) => event.endsWith("commit"))).toEqual(["b commit", "a commit"]);
  expect(mostAtOnce(events)).toBe(1);
});

it("finishes that machine even if another one fails", async () => {
  const { results } = await roll(1, { a: {}, b: { isDrained: true } }, "a prepare");
  expect(results[1]).toBe("ok");
});
