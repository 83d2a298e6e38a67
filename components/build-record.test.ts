import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { environmentOf } from "../stacks/environment";
import { imageNames, optionalImageNames } from "../stacks/settings/services";
import { assertImagesBuilt } from "./images";

const images = Object.fromEntries([...imageNames, ...optionalImageNames, "machine"].map((name) => [name, `${name}:1`]));
const build = { store: "store-1", clone: "", cgroupVersion: 1, images, appImages: { shop: "shop:1" } } as const;
const environment = environmentOf("local", { "drover:cloud": "docker" });

it("rejects images that were built for another patch level", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-setup-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  vi.stubEnv("DROVER_STATE_DIR", folder);
  const { projectPatchLevel, readBuildRecord } = await import("./build-record");
  const record = (patchLevel: string) => writeFileSync(join(folder, "images.json"), JSON.stringify({ patchLevel }));
  record(projectPatchLevel());
  expect(readBuildRecord()).toEqual({ patchLevel: projectPatchLevel() });
  record("2020-01-01T00:00:00Z");
  expect(readBuildRecord).toThrow("stacks/patch-level has changed");
});

it.each(["mesos:1", "machine:1", "store-1", "shop:1"])("refuses an update while %s is not built", (name) => {
  expect(() => assertImagesBuilt(environment, { ...build, unbuilt: [name] }, ["shop"])).toThrow(
    `${name} is not built yet, so nothing was changed. Run: drover setup --for local`,
  );
});

it("ignores unbuilt images that the environment does not use", () => {
  expect(() => assertImagesBuilt(environment, { ...build, unbuilt: ["prometheus:1", "shop:1"] }, [])).not.toThrow();
});
