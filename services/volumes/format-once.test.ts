import { randomBytes } from "node:crypto";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { FormatRecord } from "./cloud/backend";
import { LoopBackend } from "./cloud/loop/loop-backend";
import { formatOnce } from "./format-once";
import { command } from "./kernel/command";
import { probe } from "./kernel/file-system";

// These run ext4's real tools on image files. The xfs tools are only in the driver's image: see volumes.long.test.ts.

const mib = 1024 ** 2;
const spec = { name: "v", sizeGb: 1, fs: "ext4", encrypted: false } as const;

let root: string;
let device: string;
let store: LoopBackend;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "format-once-"));
  device = join(root, "volumes/v/disk.img");
  store = new LoopBackend(root, "slave-000");
  await store.create(spec);
});
afterEach(() => rm(root, { recursive: true }));

/** @param failing the record that cannot be stored, as if the driver died just before */
async function prepare(failing?: FormatRecord): Promise<{ isNew: boolean }> {
  const volume = await store.find("v");
  if (!volume) throw new Error("the volume is missing");
  const record = async (formatted: FormatRecord) => {
    if (formatted === failing) throw new Error("interrupted");
    await store.recordFormat(volume, formatted);
  };
  return formatOnce({ volume, device, record, onUnrecorded: () => {} });
}

async function overwriteStart(bytes: Buffer): Promise<void> {
  const file = await open(device, "r+");
  await file.write(bytes, 0, bytes.length, 0);
  await file.close();
}

const recorded = async () => (await store.find("v"))?.formatted;
const formatWithoutRecord = () => command("mkfs.ext4", ["-q", device]);

it("a new volume is formatted once, and never again even when it reads as zeros", async () => {
  expect(await prepare()).toEqual({ fs: "ext4", isNew: true });
  expect(await prepare()).toEqual({ fs: "ext4", isNew: false });
  await command("truncate", ["--size=0", device]);
  await command("truncate", ["--size=1G", device]);
  await expect(prepare()).rejects.toThrow(/it was formatted before.* drover volumes check v/);
  expect(await probe(device)).toBeUndefined();
});

it("a volume that was removed and created again is new", async () => {
  await prepare();
  await store.remove({ ...spec, id: "v", attachedTo: [] });
  await store.create(spec);
  expect(await prepare()).toMatchObject({ isNew: true });
});

it("a volume from an earlier release gets its record, and still mounts when that fails", async () => {
  await formatWithoutRecord();
  expect(await prepare("ext4")).toMatchObject({ isNew: false });
  expect(await recorded()).toBeUndefined();
  expect(await prepare()).toMatchObject({ isNew: false });
  expect(await recorded()).toBe("ext4");
});

it.each([
  ["4 kB are zeroed", () => Buffer.alloc(4096)],
  ["64 MB are zeroed", () => Buffer.alloc(64 * mib)],
  ["64 MB are noise", () => randomBytes(64 * mib)],
])("a volume from an earlier release is not formatted when its first %s", async (_what, damage) => {
  await formatWithoutRecord();
  await overwriteStart(damage());
  await expect(prepare()).rejects.toThrow(/it contains data.* drover volumes check v/);
  expect(await recorded()).toBeUndefined();
});

it("a new encrypted volume, which reads as noise, is formatted", async () => {
  await overwriteStart(randomBytes(20 * mib));
  expect(await prepare()).toMatchObject({ isNew: true });
});

it("nothing is written before the start of the format is recorded", async () => {
  await expect(prepare("started")).rejects.toThrow("interrupted");
  expect(await probe(device)).toBeUndefined();
});

it("a format that was interrupted before its signature is repeated", async () => {
  await expect(prepare("ext4")).rejects.toThrow("interrupted");
  await overwriteStart(Buffer.alloc(4096));
  expect(await prepare()).toMatchObject({ isNew: true });
  expect(await recorded()).toBe("ext4");
});

it("a finished format is kept, and is not mounted until it is recorded", async () => {
  await expect(prepare("ext4")).rejects.toThrow("interrupted");
  await expect(prepare("ext4")).rejects.toThrow("interrupted");
  expect(await prepare()).toMatchObject({ isNew: false });
  expect(await recorded()).toBe("ext4");
});
