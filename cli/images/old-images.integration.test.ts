import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { expect, it, onTestFinished } from "vitest";
import { removeOldImages } from "./old-images";

it("removes only Drover's listed images that no project and no container uses", async () => {
  const cacheDir = mkdtempSync(join(tmpdir(), "drover-old-images-"));
  const repository = `drover/test-${randomBytes(4).toString("hex")}`;
  const [old, shared, inContainer, current, unlisted, named] = [..."abcde"]
    .map((letter) => letter.repeat(12))
    .concat("mine");
  const reference = (tag = "") => `${repository}:${tag}`;
  const present = async () => (await docker("image", "ls", "--format", "{{.Tag}}", repository)).split("\n").sort();
  const archive = join(cacheDir, "empty.tar");
  execFileSync("tar", ["-cf", archive, "-T", "/dev/null"]);
  for (const tag of [old, shared, inContainer, current, unlisted, named]) {
    await docker("import", "--change", `LABEL drover.test=${reference(tag)}`, archive, reference(tag));
  }
  const container = await docker("create", reference(inContainer), "none");
  onTestFinished(async () => {
    await docker("rm", container);
    await docker("rmi", ...(await present()).map(reference));
    rmSync(cacheDir, { recursive: true });
  });
  const setUp = (name: string, tags: (string | undefined)[], keepDays: number) => {
    const project = join(cacheDir, name);
    mkdirSync(project, { recursive: true });
    return removeOldImages({ cacheDir, project, current: tags.map(reference), previous: [], keepDays });
  };

  await setUp("other", [shared], 0);
  await setUp("own", [old, shared, inContainer, named], 0);
  await setUp("own", [current], 1);
  expect(await present()).toEqual([old, shared, inContainer, current, unlisted, named]);
  await setUp("own", [current], 0);
  expect(await present()).toEqual([shared, inContainer, current, unlisted, named]);
  rmSync(join(cacheDir, "other"), { recursive: true });
  await setUp("own", [current], 0);
  expect(await present()).toEqual([inContainer, current, unlisted, named]);
});
