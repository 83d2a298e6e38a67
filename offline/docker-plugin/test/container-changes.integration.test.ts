import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { engineLimits } from "../../../components/engine-limits";
import { UNKNOWN } from "../server/values";
import { docker, IMAGE, inspect, removeLeftovers, TEST_LABEL_OPTIONS, TEST_LABELS } from "./docker";
import { type Inputs, type Made, TestPlugin } from "./plugin";
import { sleeper, uniqueName } from "./sleeper";

const CONTAINER = "docker:index/container:Container";

let plugin: TestPlugin;

beforeAll(async () => {
  plugin = await TestPlugin.start();
});
afterEach(removeLeftovers);
afterAll(() => plugin.stop());

const create = (inputs: Inputs): Promise<Made> => plugin.create(CONTAINER, "c", inputs);

describe("a change", () => {
  it("is none when nothing but the order of a set changed", async () => {
    const inputs = sleeper({ envs: ["A=1", "B=2"], labels: [...TEST_LABELS, { label: "x", value: "y" }] });
    const made = await create(inputs);
    const turned = { ...inputs, envs: ["B=2", "A=1"], labels: [{ label: "x", value: "y" }, ...TEST_LABELS] };
    expect(await plugin.diff(made, turned)).toEqual({ updates: [], replaces: [], deleteBeforeReplace: false });
  });

  it("of limits and restart is made in place", async () => {
    const inputs = sleeper(engineLimits(64, 1));
    const wanted = { ...inputs, ...engineLimits(256, 1), restart: "always" };
    const made = await create(inputs);
    expect(await plugin.diff(made, wanted)).toMatchObject({ updates: ["memory", "restart"], replaces: [] });
    const updated = await plugin.update(made, wanted);
    expect(await inspect(made.id, ".HostConfig.Memory")).toBe(256 * 1024 * 1024);
    expect(await inspect(made.id, ".HostConfig.RestartPolicy.Name")).toBe("always");
    expect((await plugin.diff(updated, wanted)).updates).toEqual([]);
    expect((await plugin.update(updated, inputs)).outputs.memory).toBe(64);
  });

  it("of memory alone is refused beyond the engine's own limit of memory and swap, and seen at every update", async () => {
    const inputs = sleeper({ memory: 64 });
    const made = await create(inputs);
    expect((await plugin.diff(made, inputs)).updates).toEqual(["memorySwap"]);
    await expect(plugin.update(made, { ...inputs, memory: 256 })).rejects.toThrow(/memoryswap/);
  });

  it("replaces a container only after the old one was deleted", async () => {
    const given = await create(sleeper());
    expect(await plugin.diff(given, { ...sleeper(), name: given.inputs.name, hostname: "other" })).toEqual({
      updates: [],
      replaces: ["hostname"],
      deleteBeforeReplace: true,
    });
  });

  it("to an unknown value replaces in the preview", async () => {
    const made = await create(sleeper());
    expect((await plugin.diff(made, { ...made.inputs, image: UNKNOWN })).replaces).toEqual(["image"]);
  });
});

describe("a refresh", () => {
  it("sees a container that was removed, and one that stopped although it must run; the next update starts that", async () => {
    const inputs = sleeper();
    const removed = await create(sleeper());
    const stopped = await create(inputs);
    await docker("rm", "-f", removed.id);
    await docker("kill", stopped.id);
    expect(await plugin.read(removed)).toBeUndefined();
    const read = (await plugin.read(stopped)) as Made;
    expect(await plugin.diff(read, inputs)).toMatchObject({ updates: ["mustRun"], replaces: [] });
    expect((await plugin.update(read, inputs)).outputs.mustRun).toBe(true);
    expect(await inspect(stopped.id, ".State.Running")).toBe(true);
  });

  it("shows what was changed by hand, and nothing when nothing was", async () => {
    const inputs = sleeper({ ...engineLimits(64, 1), restart: "always" });
    const made = await create(inputs);
    const untouched = await plugin.read(made);
    expect(untouched).toEqual(made);
    await docker("update", "--memory", "32m", "--memory-swap", "-1", "--restart", "no", made.id);
    const touched = await plugin.read(made);
    expect(touched?.inputs).toMatchObject({ memory: 32, restart: "no" });
    expect(await plugin.diff(touched as Made, inputs)).toMatchObject({ updates: ["memory", "restart"], replaces: [] });
  });
});

describe("a create that is repeated", () => {
  it("adopts the container that an interrupted run made from the same inputs", async () => {
    const inputs = sleeper();
    const first = await create(inputs);
    expect((await create(inputs)).id).toBe(first.id);
  });

  it("replaces one from other inputs, and one that never started", async () => {
    const inputs = sleeper();
    const first = await create(inputs);
    const changed = await create({ ...inputs, hostname: "other" });
    expect(changed.id).not.toBe(first.id);
    await docker("kill", changed.id);
    const again = await create({ ...inputs, hostname: "other" });
    expect(await inspect(again.id, ".State.Running")).toBe(true);
    expect(again.id).not.toBe(changed.id);
  });

  it("refuses to touch a container of someone else", async () => {
    const name = uniqueName();
    const foreign = await docker("run", "-d", ...TEST_LABEL_OPTIONS, "--name", name, IMAGE, "sleep", "infinity");
    await expect(create(sleeper({ name }))).rejects.toThrow(`docker container rm ${name}`);
    expect(await inspect(foreign, ".State.Running")).toBe(true);
  });
});
