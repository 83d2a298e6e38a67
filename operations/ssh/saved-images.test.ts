import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pack } from "tar-stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { loadableArchive, missingLayers, readSavedImages } from "./saved-images";

const config = (...ids: string[]) => JSON.stringify({ rootfs: { diff_ids: ids } });

/** Two images whose top layers are the same, on different bases. A value that starts with ../ is a link. */
const formats = {
  "Docker 20.10": {
    "1/layer.tar": "base a",
    "2/layer.tar": "top",
    "3/layer.tar": "base b",
    "4/layer.tar": "../2/layer.tar",
    "a.json": config("a", "t"),
    "b.json": config("b", "t"),
    "manifest.json": JSON.stringify([
      { Config: "a.json", RepoTags: ["a:1"], Layers: ["1/layer.tar", "2/layer.tar"] },
      { Config: "b.json", RepoTags: ["b:1"], Layers: ["3/layer.tar", "4/layer.tar"] },
    ]),
  },
  "the OCI layout": {
    "blobs/sha256/1": "base a",
    "blobs/sha256/2": "top",
    "blobs/sha256/3": "base b",
    "blobs/sha256/a": config("a", "t"),
    "blobs/sha256/b": config("b", "t"),
    "manifest.json": JSON.stringify([
      { Config: "blobs/sha256/a", RepoTags: ["a:1"], Layers: ["blobs/sha256/1", "blobs/sha256/2"] },
      { Config: "blobs/sha256/b", RepoTags: ["b:1"], Layers: ["blobs/sha256/3", "blobs/sha256/2"] },
    ]),
  },
};

function read(files: Record<string, string>) {
  const archive = pack();
  for (const [name, text] of Object.entries(files)) {
    if (text.startsWith("../")) archive.entry({ name, type: "symlink", linkname: text });
    else archive.entry({ name, mode: 0o644 }, Buffer.from(text));
  }
  archive.finalize();
  return readSavedImages(archive);
}

it.each(Object.entries(formats))("sends a layer from %s again if it lies on another base", async (_, files) => {
  const images = await read(files);
  const layers = missingLayers(images, [["a", "t"], ["b"]]);
  expect([...layers.keys()]).toEqual(["t"]);
  let sent = "";
  for await (const chunk of loadableArchive(images, layers)) sent += chunk;
  expect(sent).toContain("\0top\0");
  expect(sent).not.toContain("base");
});

it("leaves no file in the temporary folder", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-saved-"));
  vi.stubEnv("TMPDIR", folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  expect(await read(formats["Docker 20.10"])).toHaveLength(2);
  expect(readdirSync(folder)).toEqual([]);
});

it("rejects an archive without a manifest", async () => {
  await expect(read({ other: "" })).rejects.toThrow("lacks manifest.json");
});
