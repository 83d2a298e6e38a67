import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, expect, it } from "vitest";
import { archivesOf } from "./contents";
import { FolderDestination, openFolder } from "./folder";
import { breakingStream, sampleLabel, writeSample } from "./test/samples";

const root = mkdtempSync(join(tmpdir(), "drover-backup-"));
afterAll(() => rmSync(root, { recursive: true }));

async function sample(name: string): Promise<string> {
  const folder = join(root, name);
  await writeSample(new FolderDestination(folder), Buffer.from("content"));
  return folder;
}

it("reads back what was written, from files that only their owner can read", async () => {
  const folder = join(root, "good");
  const { manifest, definitions, state } = await writeSample(new FolderDestination(folder), Buffer.from("content"));
  const backup = await openFolder(folder);
  expect(backup).toMatchObject({ manifest, definitions, state, encrypted: false });
  expect(await Promise.all(archivesOf(manifest).map((archive) => text(backup.read(archive))))).toEqual(["content"]);
  expect(readdirSync(folder).map((name) => statSync(join(folder, name)).mode & 0o777)).toEqual(Array(4).fill(0o600));
});

it("rejects a backup without a manifest", async () => {
  const folder = await sample("interrupted");
  rmSync(join(folder, "manifest.json"));
  await expect(openFolder(folder)).rejects.toThrow("it has no manifest.json");
});

it.each(["shared-volume.tar.gz", "definitions.json", "state.json"])("rejects a changed or missing %s", async (name) => {
  const folder = await sample(`damaged-${name}`);
  writeFileSync(join(folder, name), "other");
  await expect(openFolder(folder)).rejects.toThrow(`${name} has 5 bytes and the wrong checksum`);
  rmSync(join(folder, name));
  await expect(openFolder(folder)).rejects.toThrow(`${name} is missing`);
});

it("rejects a truncated manifest, and names the format of a newer one", async () => {
  const file = join(await sample("manifest"), "manifest.json");
  const manifest = readFileSync(file, "utf8");
  writeFileSync(file, manifest.slice(0, -20));
  await expect(openFolder(join(root, "manifest"))).rejects.toThrow("is damaged");
  writeFileSync(file, manifest.replace('"format": 3', '"format": 4'));
  await expect(openFolder(join(root, "manifest"))).rejects.toThrow("has backup format 4");
});

it("rejects a folder that is not empty, and leaves its files alone", async () => {
  const folder = await sample("taken");
  const destination = new FolderDestination(folder);
  await expect(destination.prepare()).rejects.toThrow("is not empty");
  await destination.discard();
  await expect(openFolder(folder)).resolves.toBeDefined();
});

it("removes the files and folders of a failed backup, but no folder that existed", async () => {
  const existing = join(root, "existing");
  mkdirSync(existing);
  const destination = new FolderDestination(join(existing, "a", "b"));
  await destination.prepare();
  await expect(destination.write(sampleLabel(), "x", breakingStream(Buffer.from("half")))).rejects.toThrow("broke");
  await destination.discard();
  expect(existsSync(existing) && readdirSync(existing)).toEqual([]);
});
