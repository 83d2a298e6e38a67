import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { resourceType } from "../resources/registry";
import { diff } from "../schema/diff";
import type { Values } from "../server/values";
import { removeLeftovers, TEST_LABELS } from "./docker";
import official from "./official.json";
import { type Made, TestPlugin } from "./plugin";
import { program } from "./program";

/**
 * official.json is what version 5.2.0 of the official plugin was seen to do with the resources of {@link program}: the
 * `states` that it wrote, without what is null there, and what it made of `changes` to a program, where null leaves an
 * input out.
 */
const states = official.states as unknown as Record<string, Values>;

const prefix = "drover-test";
const recorded = program(prefix, [{ label: "drover.test", value: "docker-plugin" }]);

let plugin: TestPlugin;
beforeAll(async () => {
  plugin = await TestPlugin.start();
});
afterEach(removeLeftovers);
afterAll(() => plugin.stop());

/** What this plugin makes of the official one's state when the program has changed. */
async function diffOf(name: string, change: object): Promise<{ updates: string[]; replaces: string[] }> {
  const [type, inputs] = recorded[name] ?? ["", {}];
  const made: Made = { type, name, id: String(states[name]?.id), inputs: {}, outputs: states[name] ?? {} };
  const changed = Object.entries({ ...inputs, ...change }).filter(([, value]) => value !== null);
  const { updates, replaces } = await plugin.diff(made, Object.fromEntries(changed));
  return { updates: updates.sort(), replaces: replaces.sort() };
}

it("a state of the official plugin is taken over without a change", async () => {
  for (const name of Object.keys(recorded)) {
    expect(await diffOf(name, {}), name).toEqual({ updates: [], replaces: [] });
  }
});

/** Inputs as the official plugin's Check returns them: every nested object and map has `__defaults`. */
function withDefaults(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withDefaults);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, nested]) => [key, withDefaults(nested)]);
  return { ...Object.fromEntries(entries), __defaults: [] };
}

it("adopts inputs with nested __defaults, which ignoreChanges copies from the official plugin's state", async () => {
  for (const [name, [, inputs]] of Object.entries(recorded)) {
    expect(await diffOf(name, withDefaults(inputs) as object), name).toEqual({ updates: [], replaces: [] });
  }
});

it("a change to the program updates or replaces the same as with the official plugin", async () => {
  for (const { resource, change, updates, replaces } of official.changes) {
    const told = `${resource}: ${JSON.stringify(change)}`;
    expect(await diffOf(resource, change), told).toEqual({ updates, replaces });
  }
});

it("the same is read back of the same resources, at once and by a refresh, and nothing is left to do", async () => {
  const mine = `${prefix}-${process.pid}`;
  const theirs = JSON.parse(JSON.stringify(states).replaceAll(prefix, mine)) as typeof states;
  for (const [name, [type, inputs]] of Object.entries(program(mine, TEST_LABELS))) {
    const made = await plugin.create(type, name, inputs);
    expect(await plugin.read(made), name).toEqual(made);
    expect(await plugin.diff(made, inputs), name).toMatchObject({ updates: [], replaces: [] });

    const { inputs: table, computed } = resourceType(type);
    // What the engine decides may differ from the engine that was recorded.
    const ours = Object.entries(made.outputs).filter(([field]) => field in inputs || !computed.includes(field));
    const expected: Values = { ...theirs[name], labels: made.outputs.labels ?? [] };
    expect(diff(expected, Object.fromEntries(ours), table, computed), name).toEqual([]);
    // The official plugin tells "off" and "none" from not said: without them it would see changes in this state.
    const said = Object.entries(expected).filter(([, value]) => value === false || Array.isArray(value));
    expect(Object.keys(made.outputs), name).toEqual(expect.arrayContaining(said.map(([field]) => field)));
  }
}, 120_000);
