import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { poll } from "@drover/lib/poll";
import { docker } from "@drover/lib/test/image";
import { expect, it, onTestFinished } from "vitest";
import { buildImages } from "./build";
import { buildFolder } from "./build-folder";
import { catalogue } from "./catalogue";
import { ensureStore, type StoredImage, storeName } from "./store";

/** An image with one file, named like its content. */
async function tinyImage(name: string): Promise<StoredImage> {
  const folder = mkdtempSync(join(tmpdir(), "drover-store-"));
  const reference = `drover-test/store-${name}:${process.pid}`;
  writeFileSync(join(folder, name), reference);
  writeFileSync(join(folder, "Dockerfile"), `FROM scratch\nCOPY ${name} /\n`);
  await buildFolder(folder, reference, { timeoutMs: 120_000 }).finally(() => rmSync(folder, { recursive: true }));
  onTestFinished(async () => void (await docker("rmi", reference)));
  return { reference };
}

it("fills a store once for concurrent callers, and derives the next store from it", async () => {
  const specs = catalogue.filter(({ name }) => name === "machine");
  const { machine = "" } = await buildImages(specs, () => {});
  const [kept, removed, added] = [await tinyImage("kept"), await tinyImage("removed"), await tinyImage("added")];
  const first = [kept, { ...removed, tag: "app:1" }];
  const second = [kept, { ...added, tag: "app:1" }];
  onTestFinished(async () => void (await docker("volume", "rm", "--force", storeName(first), storeName(second))));
  const inStore = (images: StoredImage[], script: string) =>
    docker("run", "--rm", "--network=none", "-v", `${storeName(images)}:/s`, "-w", "/s", machine, "sh", "-c", script);
  const files = (images: StoredImage[]) => inStore(images, "find overlay2/*/diff -type f -printf '%f %n\\n' | sort");

  const notes: string[] = [];
  await Promise.all([1, 2].map(() => ensureStore(machine, first, (text) => notes.push(text))));
  expect(notes.filter((text) => text.startsWith("filling"))).toHaveLength(1);

  // The added image reaches the host only after the store has started to fill.
  const hidden = `${added.reference}-hidden`;
  await docker("tag", added.reference, hidden);
  await docker("rmi", added.reference);
  const isFilling = () => docker("exec", `${storeName(second)}-filler`, "docker", "version").catch(() => undefined);
  const build = poll(isFilling, { timeoutMs: 120_000, intervalMs: 200 }).then(async () => {
    await docker("tag", hidden, added.reference);
    await docker("rmi", hidden);
    return { added: added.reference };
  });
  await ensureStore(machine, second, () => {}, [build]);
  // The second column counts hard links.
  expect(await files(second)).toBe("added 1\nkept 2");
  expect(await files(first)).toBe("kept 2\nremoved 1");
  const { Repositories } = JSON.parse(await inStore(second, "cat image/overlay2/repositories.json"));
  expect(Object.keys(Repositories).sort()).toEqual(["app", "drover-test/store-added", "drover-test/store-kept"]);
}, 600_000);
