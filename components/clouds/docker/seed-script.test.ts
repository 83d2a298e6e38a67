import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { layersFolder, seedMachineScript } from "./seed-script";

let volumes: string;
const inVolume = (name: string, ...path: string[]) => join(volumes, name, "_data", ...path);

beforeEach(() => {
  volumes = mkdtempSync(join(tmpdir(), "drover-seed-"));
  mkdirSync(inVolume("layers"), { recursive: true });
});
afterEach(() => rmSync(volumes, { recursive: true }));

/** A store with one layer. Docker names its folder at random, and records the name in its database. */
function buildStore(folder: string): void {
  rmSync(join(volumes, "store"), { recursive: true, force: true });
  for (const path of [`overlay2/${folder}/diff`, "image"]) mkdirSync(inVolume("store", path), { recursive: true });
  writeFileSync(inVolume("store", "overlay2", folder, "diff", "file"), "content");
  writeFileSync(inVolume("store", "image", "cache-id"), folder);
}

function seed(disk: string): void {
  mkdirSync(inVolume(disk), { recursive: true });
  execFileSync("sh", ["-c", seedMachineScript.replaceAll("/volumes/", `${volumes}/`), "seed", "store", disk, "layers"]);
}

/** Reads the layer's file as the machine's Docker would. */
function fileOn(disk: string): string {
  const link = readlinkSync(
    inVolume(disk, "overlay2", readFileSync(inVolume(disk, "image", "cache-id"), "utf8"), "diff"),
  );
  return readFileSync(join(link.replace(layersFolder, inVolume("layers")), "file"), "utf8");
}

it("gives a machine layers that outlast the store", () => {
  buildStore("first");
  seed("ops100");
  rmSync(join(volumes, "store"), { recursive: true });
  expect(fileOn("ops100")).toBe("content");
});

it("gives a later machine working layers after the store was rebuilt under the same name", () => {
  buildStore("first");
  seed("ops100");
  buildStore("second");
  seed("slave-000");
  expect([fileOn("ops100"), fileOn("slave-000")]).toEqual(["content", "content"]);
});
