import { describe, expect, it } from "vitest";
import { build, configText, ofType, shipped } from "./program";

/** The shared volume's inputs, for `local` with other settings. */
async function volumeOf(more: Record<string, unknown>) {
  const built = await build("local", { ...shipped("local"), ...more });
  return { built, volume: ofType(built, "drover:index:GlusterVolume").get("gv0")?.inputs };
}

const cores = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`ops1${i}0`, { id: i + 1 }]));

describe("the shared volume", () => {
  it.each([
    [1, 1],
    [3, 3],
    [5, 3],
  ])("on %i core machines has %i replicas, and every machine is in the pool", async (count, replicas) => {
    const { volume } = await volumeOf({ "drover:core": cores(count) });
    expect(volume).toMatchObject({ replicas, retain: false, quotasGb: {} });
    expect(volume?.servers).toHaveLength(count);
    const options = volume?.options as Record<string, string>;
    expect(options["cluster.quorum-type"]).toBe(count > 1 ? "auto" : undefined);
    expect(options["auth.allow"]).toBe("10.77.0.0/24");
  });

  it("has the configured quotas", async () => {
    const { volume } = await volumeOf({ "drover:sharedVolume": { sizeGb: 20, quotasGb: { "/apache2/srv": 0.5 } } });
    expect(volume?.quotasGb).toEqual({ "/": 20, "/apache2/srv": 0.5 });
  });

  it("outlives the stack in production", async () => {
    expect((await volumeOf({ "drover:purpose": "production" })).volume).toMatchObject({ retain: true });
  });

  it("is absent when disabled, and no slave waits for it", async () => {
    const { built, volume } = await volumeOf({ "drover:sharedVolume": { enabled: false } });
    expect(volume).toBeUndefined();
    expect(configText(built, "slave-000")).not.toContain("drover-shared-volume");
    expect(configText((await volumeOf({})).built, "slave-000")).toContain("drover-shared-volume");
  });

  it.each([
    [{ sizeGb: 0 }, "drover:sharedVolume.sizeGb: 0 is invalid; it must be at least 0.01 GB"],
    [{ quotasGb: { "../etc": 1 } }, "drover:sharedVolume.quotasGb.../etc: this name is invalid"],
    [{ quotasGb: { "/a b": 1 } }, "drover:sharedVolume.quotasGb./a b: this name is invalid"],
  ])("%j is rejected by name", async (sharedVolume, message) => {
    await expect(volumeOf({ "drover:sharedVolume": sharedVolume })).rejects.toThrow(message);
  });
});
