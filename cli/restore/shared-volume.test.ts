import { execFileSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { compareScript, extractScript, overwrittenScript } from "./shared-volume";

const oddNames = ["a: Size differs", "back\\slash", "back\\:colon", "new\nline", "ünïcode", "-x *", " space "];

let folder: string;
let archive: Buffer;
const at = (...names: string[]) => join(folder, "volume", ...names);
const sh = (script: string, input?: Buffer) =>
  execFileSync("sh", ["-euc", script], { cwd: at(), input, stdio: "pipe" });

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "drover-restore-"));
  mkdirSync(at("site", "empty"), { recursive: true });
  for (const name of ["same", "edited", "corrupted", "private", "site/index", ...oddNames])
    writeFileSync(at(name), "saved");
  utimesSync(at("corrupted"), 1000, 1000);
  symlinkSync("same", at("link"));
  archive = sh("tar --sort=name -cf - .");
});
afterEach(() => rmSync(folder, { recursive: true }));

function restore(input = archive): number {
  const list = join(folder, "list");
  const count = Number(sh(compareScript(list), input));
  if (count > 0) sh(extractScript(list), input);
  return count;
}

it("only missing and changed files are written, whatever their names", () => {
  const { ino, ctimeMs } = statSync(at("same"));
  for (const name of ["edited", "newer"]) writeFileSync(at(name), "written later");
  writeFileSync(at("corrupted"), "SAVED");
  utimesSync(at("corrupted"), 1000, 1000);
  const { mode } = statSync(at("private"));
  chmodSync(at("private"), 0o400);
  for (const name of ["site", "link"]) rmSync(at(name), { recursive: true });
  for (const name of oddNames) rmSync(at(name));
  const listed = String(sh(overwrittenScript(join(folder, "list")), archive))
    .trimEnd()
    .split("\n");
  expect(listed.filter((name) => !name.includes("\\"))).toEqual(["corrupted", "edited", "private"]);
  expect(restore()).toBe(7 + oddNames.length);

  for (const name of oddNames) writeFileSync(at(name), "written later");
  expect(restore()).toBe(oddNames.length);

  for (const name of ["edited", "corrupted", "site/index", ...oddNames])
    expect(readFileSync(at(name), "utf8")).toBe("saved");
  expect(readFileSync(at("newer"), "utf8")).toBe("written later");
  expect(readlinkSync(at("link"))).toBe("same");
  expect(statSync(at("private")).mode).toBe(mode);
  expect(statSync(at("site", "empty")).isDirectory()).toBe(true);
  expect(statSync(at("same"))).toMatchObject({ ino, ctimeMs });
  expect(readdirSync(folder)).toEqual(["volume"]);
  expect(restore()).toBe(0);
});

it("a truncated archive fails before anything is written", () => {
  rmSync(at(" space "));
  expect(() => restore(archive.subarray(0, 512 * 4 + 2))).toThrow("Unexpected EOF");
  expect(readdirSync(at())).not.toContain(" space ");
});

it("the registry's record of unused images is not restored, so that restored images do not expire at once", () => {
  mkdirSync(at("docker"));
  for (const name of ["unused-since.json", "image"]) writeFileSync(at("docker", name), "saved");
  archive = sh("tar --sort=name -cf - .");
  rmSync(at("docker"), { recursive: true });
  restore();
  expect(readdirSync(at("docker"))).toEqual(["image"]);
});

it("an archive of a restic snapshot, whose root has a name, is restored in the same way", () => {
  const above = (script: string, input?: Buffer) => sh(`cd ..\n${script}`, input);
  const [dump, list] = [above("tar --sort=name -cf - volume"), join(folder, "list")];
  writeFileSync(at("site", "index"), "written later");
  utimesSync(at("same"), 1000, 1000);
  expect(String(above(overwrittenScript(list), dump))).toBe("site/index\n");
  above(compareScript(list), dump);
  above(extractScript(list), dump);
  expect(readFileSync(at("site", "index"), "utf8")).toBe("saved");
});
