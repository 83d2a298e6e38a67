import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Backup } from "@drover/lib/backup/contents";
import { FolderDestination, openFolder } from "@drover/lib/backup/folder";
import { writeSample } from "@drover/lib/backup/test/samples";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { stubPlatform } from "../host/test/other-hosts";
import { copySavedPath, findSavedPath, listSavedFiles, type SavedFile } from "./saved-files";

// Volumes that are restic snapshots are tested in test/cluster.

const root = mkdtempSync(join(tmpdir(), "drover-files-"));
const oddNames = ['"quoted"', "*", "back\\slash", "new\nline", "ünï code"];
let backup: Backup;

beforeAll(async () => {
  const site = join(root, "volume", "site");
  mkdirSync(site, { recursive: true });
  for (const name of oddNames) {
    writeFileSync(join(site, name), name);
    utimesSync(join(site, name), 86_400, 86_400);
  }
  writeFileSync(join(root, "volume", "site-2"), "other");
  const tar = execFileSync("tar", ["--sort=name", "-C", join(root, "volume"), "-cf", "-", "."]);
  await writeSample(new FolderDestination(join(root, "backup")), tar);
  backup = await openFolder(join(root, "backup"));
});
afterAll(() => rmSync(root, { recursive: true }));

const at = (path: string) => findSavedPath(backup.manifest, `shared-volume:gv0${path}`);

async function list(path: string): Promise<SavedFile[]> {
  const files: SavedFile[] = [];
  for await (const file of listSavedFiles(backup, at(path))) files.push(file);
  return files;
}

it("lists a directory of a tar archive, whatever the names of its files", async () => {
  const files = oddNames.map((name) => ({
    path: `shared-volume:gv0/site/${name}`,
    type: "file",
    bytes: Buffer.byteLength(name),
    modifiedAt: "1970-01-02T00:00:00.000Z",
  }));
  expect(await list("/site/")).toMatchObject([{ path: "shared-volume:gv0/site", type: "dir" }, ...files]);
  expect(await list("")).toHaveLength(oddNames.length + 3);
});

it.each(oddNames)("copies only the file %j, and does not overwrite it later", async (name) => {
  const folder = mkdtempSync(join(root, "copy-"));
  expect(readFileSync(await copySavedPath(backup, at(`/site/${name}`), folder), "utf8")).toBe(name);
  await expect(copySavedPath(backup, at(`/site/${name}`), folder)).rejects.toThrow("already exists");
  expect(readdirSync(folder)).toEqual([name]);
});

it("rejects a path that is not in the backup, and leaves no folder", async () => {
  await expect(list("/none")).rejects.toThrow("the backup has no shared-volume:gv0/none");
  await expect(copySavedPath(backup, at("/none"), join(root, "new", "folder"))).rejects.toThrow("has no");
  expect(existsSync(join(root, "new"))).toBe(false);
  expect(() => at("/../x")).toThrow('must not contain ".."');
  expect(() => at("1/x")).toThrow("starts with one of: shared-volume:gv0");
});

it("on macOS, uses GNU tar, or says how to install it", async () => {
  const [tar, bin] = [execFileSync("sh", ["-c", "command -v tar"]).toString().trim(), mkdtempSync(join(root, "bin-"))];
  symlinkSync(tar, join(bin, "tar"));
  stubPlatform("darwin");
  vi.stubEnv("PATH", bin);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(list("")).rejects.toThrow("brew install gnu-tar");
  symlinkSync(tar, join(bin, "gtar"));
  expect(await list("")).toHaveLength(oddNames.length + 3);
});
