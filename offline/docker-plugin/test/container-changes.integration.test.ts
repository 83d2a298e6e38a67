import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { engineLimits } from "../../../components/confinement";
import { UNKNOWN } from "../server/values";
import { docker, IMAGE, inspect, removeLeftovers, TEST_LABEL_OPTIONS, TEST_LABELS } from "./docker";
import { type Created, type Inputs, TestPlugin } from "./plugin";
import { sleeper, uniqueName } from "./sleeper";

const CONTAINER = "docker:index/container:Container";

let plugin: TestPlugin;

beforeAll(async () => {
  plugin = await TestPlugin.start();
});
afterEach(removeLeftovers);
afterAll(() => plugin.stop());

const create = (inputs: Inputs): Promise<Created> => plugin.create(CONTAINER, "c", inputs);

describe("an update", () => {
  it("ignores a reordered set", async () => {
    const inputs = sleeper({ envs: ["A=1", "B=2"], labels: [...TEST_LABELS, { label: "x", value: "y" }] });
    const created = await create(inputs);
    const reordered = { ...inputs, envs: ["B=2", "A=1"], labels: [{ label: "x", value: "y" }, ...TEST_LABELS] };
    expect(await plugin.diff(created, reordered)).toEqual({ updates: [], replaces: [], deleteBeforeReplace: false });
  });

  it("changes limits and the restart policy in place", async () => {
    const inputs = sleeper(engineLimits(64, 1));
    const wanted = { ...inputs, ...engineLimits(256, 1), restart: "always" };
    const created = await create(inputs);
    expect(await plugin.diff(created, wanted)).toMatchObject({ updates: ["memory", "restart"], replaces: [] });
    const updated = await plugin.update(created, wanted);
    expect(await inspect(created.id, ".HostConfig.Memory")).toBe(256 * 1024 * 1024);
    expect(await inspect(created.id, ".HostConfig.RestartPolicy.Name")).toBe("always");
    expect((await plugin.diff(updated, wanted)).updates).toEqual([]);
    expect((await plugin.update(updated, inputs)).outputs.memory).toBe(64);
  });

  it("without memorySwap always shows a diff, and cannot raise memory above the default swap limit", async () => {
    const inputs = sleeper({ memory: 64 });
    const created = await create(inputs);
    expect((await plugin.diff(created, inputs)).updates).toEqual(["memorySwap"]);
    await expect(plugin.update(created, { ...inputs, memory: 256 })).rejects.toThrow(/memoryswap/);
  });

  it("replaces a container only after the old one was deleted", async () => {
    const given = await create(sleeper());
    expect(await plugin.diff(given, { ...sleeper(), name: given.inputs.name, hostname: "other" })).toEqual({
      updates: [],
      replaces: ["hostname"],
      deleteBeforeReplace: true,
    });
  });

  it("previews an unknown value as a replacement", async () => {
    const created = await create(sleeper());
    expect((await plugin.diff(created, { ...created.inputs, image: UNKNOWN })).replaces).toEqual(["image"]);
  });
});

describe("a refresh", () => {
  it("detects removed and stopped containers, and the next update starts the stopped one", async () => {
    const inputs = sleeper();
    const removed = await create(sleeper());
    const stopped = await create(inputs);
    await docker("rm", "-f", removed.id);
    await docker("kill", stopped.id);
    expect(await plugin.read(removed)).toBeUndefined();
    const read = (await plugin.read(stopped)) as Created;
    expect(await plugin.diff(read, inputs)).toMatchObject({ updates: ["mustRun"], replaces: [] });
    expect((await plugin.update(read, inputs)).outputs.mustRun).toBe(true);
    expect(await inspect(stopped.id, ".State.Running")).toBe(true);
  });

  it("shows manual changes, and only those", async () => {
    const inputs = sleeper({ ...engineLimits(64, 1), restart: "always" });
    const created = await create(inputs);
    const untouched = await plugin.read(created);
    expect(untouched).toEqual(created);
    await docker("update", "--memory", "32m", "--memory-swap", "-1", "--restart", "no", created.id);
    const touched = await plugin.read(created);
    expect(touched?.inputs).toMatchObject({ memory: 32, restart: "no" });
    expect(await plugin.diff(touched as Created, inputs)).toMatchObject({
      updates: ["memory", "restart"],
      replaces: [],
    });
  });
});

describe("a repeated create", () => {
  it("adopts the container that an interrupted run created from the same inputs", async () => {
    const inputs = sleeper();
    const first = await create(inputs);
    expect((await create(inputs)).id).toBe(first.id);
  });

  it("replaces a container that has other inputs or is not running", async () => {
    const inputs = sleeper();
    const first = await create(inputs);
    const changed = await create({ ...inputs, hostname: "other" });
    expect(changed.id).not.toBe(first.id);
    await docker("kill", changed.id);
    const again = await create({ ...inputs, hostname: "other" });
    expect(await inspect(again.id, ".State.Running")).toBe(true);
    expect(again.id).not.toBe(changed.id);
  });

  it("leaves another owner's container alone", async () => {
    const name = uniqueName();
    const foreign = await docker("run", "-d", ...TEST_LABEL_OPTIONS, "--name", name, IMAGE, "sleep", "infinity");
    await expect(create(sleeper({ name }))).rejects.toThrow(`docker container rm ${name}`);
    expect(await inspect(foreign, ".State.Running")).toBe(true);
  });
});
