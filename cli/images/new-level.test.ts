import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import { projectPatchLevel, readBuildRecord } from "../../components/build-record";
import { imagesFile, root } from "../host/paths";
import { patchDate } from "../host/versions";
import { storeStamp } from "../steps/images";
import { updateAtNewLevel } from "./new-level";
import { patchLevel, patchLevelFile } from "./patch-level";

vi.mock("../host/paths", async (original) => {
  const [{ mkdirSync, mkdtempSync }, { tmpdir }] = await Promise.all([import("node:fs"), import("node:os")]);
  const root = mkdtempSync(`${tmpdir()}/drover-level-`);
  for (const folder of ["stacks", ".drover"]) mkdirSync(`${root}/${folder}`);
  const stateDir = `${root}/.drover`;
  return { ...(await original<object>()), root, stateDir, imagesFile: `${stateDir}/images.json` };
});

const level = "2099-01-01T00:00:00Z";
const recorded = JSON.stringify({ patchLevel: "", store: "old" });
const checkout = process.cwd();
const files = () => [patchLevelFile, imagesFile, storeStamp].map((f) => existsSync(f) && readFileSync(f, "utf8"));

beforeEach(() => {
  process.chdir(root);
  rmSync(patchLevelFile, { force: true });
  writeFileSync(imagesFile, recorded);
  writeFileSync(storeStamp, "old");
});
afterAll(() => {
  process.chdir(checkout);
  rmSync(root, { recursive: true });
});

/** Records new images as `up` does, and then continues with `rest`. */
function patch(rest: (beforeUpdate: () => Promise<void>, writeState: () => void) => Promise<number>) {
  let state = 1;
  return updateAtNewLevel(new Date(level), {
    stateVersion: async () => String(state),
    async update(beforeUpdate) {
      writeFileSync(imagesFile, JSON.stringify({ patchLevel: projectPatchLevel(), store: patchLevel() }));
      writeFileSync(storeStamp, patchLevel());
      return rest(beforeUpdate, () => state++);
    },
  });
}

it("lets the data check preview the new images before the level is written", async () => {
  await patch(async () => {
    expect(readBuildRecord().store).toBe(level);
    expect(existsSync(patchLevelFile)).toBe(false);
    return 3;
  });
  expect.assertions(2);
});

it("changes no file when the update is refused", async () => {
  expect(await patch(async () => 3)).toEqual({ code: 3, isRaised: false });
  expect(files()).toEqual([false, recorded, "old"]);
  expect(patchLevel()).toBe(patchDate);
});

it("changes no file when a check throws", async () => {
  await expect(patch(() => Promise.reject(new Error("disk full")))).rejects.toThrow("disk full");
  expect(files()).toEqual([false, recorded, "old"]);
});

it("changes no file when Pulumi fails before it writes the state, as after a policy violation", async () => {
  expect(await patch((beforeUpdate) => beforeUpdate().then(() => 1))).toEqual({ code: 1, isRaised: false });
  expect(files()).toEqual([false, recorded, "old"]);
});

it.each([0, 1])("keeps the level when an update that has started exits with %i", async (code) => {
  const result = await patch(async (beforeUpdate, writeState) => {
    await beforeUpdate();
    expect(readBuildRecord()).toEqual({ patchLevel: level, store: level });
    writeState();
    return code;
  });
  expect(result).toEqual({ code, isRaised: true });
  expect(projectPatchLevel()).toBe(level);
  expect(readBuildRecord().store).toBe(level);
});

it("restores the files on Ctrl-C before the update, and then lets the signal end the process", async () => {
  const kill = vi.spyOn(process, "kill").mockReturnValue(true);
  await patch(async () => {
    process.listeners("SIGINT").at(-1)?.("SIGINT");
    expect(files()).toEqual([false, recorded, "old"]);
    return 1;
  });
  expect(kill).toHaveBeenCalledWith(process.pid, "SIGINT");
  kill.mockRestore();
});
