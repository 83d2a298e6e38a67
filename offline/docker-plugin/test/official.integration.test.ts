import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { diff } from "../schema/diff";
import { resourceType } from "../server/provider";
import type { Values } from "../server/values";
import { removeLeftovers, TEST_LABELS } from "./docker";
import official from "./official.json";
import { type Created, TestPlugin } from "./plugin";
import { program } from "./program";

/**
 * official.json records version 5.2.0 of the official plugin on the resources of {@link program}: the `states` that it
 * wrote (without nulls), and its diffs for `changes` to the program, where null removes an input.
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

/** This plugin's diff between the official plugin's state and a changed program. */
async function diffOf(name: string, change: object): Promise<{ updates: string[]; replaces: string[] }> {
  const [type, inputs] = recorded[name] ?? ["", {}];
  const created: Created = { type, name, id: String(states[name]?.id), inputs: {}, outputs: states[name] ?? {} };
  const changed = Object.entries({ ...inputs, ...change }).filter(([, value]) => value !== null);
  const { updates, replaces } = await plugin.diff(created, Object.fromEntries(changed));
  return { updates: updates.sort(), replaces: replaces.sort() };
}

it("adopts the official plugin's state without changes", async () => {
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
    const label = `${resource}: ${JSON.stringify(change)}`;
    expect(await diffOf(resource, change), label).toEqual({ updates, replaces });
  }
});

it("create and refresh produce the official plugin's state, with no diff", async () => {
  const mine = `${prefix}-${process.pid}`;
  const theirs = JSON.parse(JSON.stringify(states).replaceAll(prefix, mine)) as typeof states;
  for (const [name, [type, inputs]] of Object.entries(program(mine, TEST_LABELS))) {
    const created = await plugin.create(type, name, inputs);
    expect(await plugin.read(created), name).toEqual(created);
    expect(await plugin.diff(created, inputs), name).toMatchObject({ updates: [], replaces: [] });

    const { inputs: table, computed } = resourceType(type);
    // Computed values may differ from those of the recorded engine.
    const ours = Object.entries(created.outputs).filter(([field]) => field in inputs || !computed.includes(field));
    const expected: Values = { ...theirs[name], labels: created.outputs.labels ?? [] };
    expect(diff(expected, Object.fromEntries(ours), table, computed), name).toEqual([]);
    // The official plugin distinguishes false and [] from unset, and would see changes without them.
    const explicit = Object.entries(expected).filter(([, value]) => value === false || Array.isArray(value));
    expect(Object.keys(created.outputs), name).toEqual(expect.arrayContaining(explicit.map(([field]) => field)));
  }
}, 120_000);
