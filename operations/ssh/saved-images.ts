import { randomUUID } from "node:crypto";
import { appendFileSync } from "node:fs";
import { type FileHandle, open, unlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { extract, type Header } from "tar-stream";

/** A file of a `docker save` archive, stored in a temporary file. */
export interface Blob {
  store: FileHandle;
  offset: number;
  size: number;
}

export interface SavedImage {
  tags: string[];
  config: Buffer;
  /** From the base upwards. `id` is the digest of the uncompressed layer. */
  layers: { id: string; blob: Blob }[];
}

/** An entry of manifest.json, which both Docker 20.10's format and the OCI layout of later versions have. */
interface ManifestEntry {
  Config: string;
  RepoTags: string[] | null;
  Layers: string[];
}

/** Node.js reports an error when it garbage-collects an open file. */
const openStores: FileHandle[] = [];

const chunkBytes = 1024 * 1024;

export async function* chunksOf({ store, offset, size }: Blob): AsyncGenerator<Buffer> {
  for (let done = 0; done < size; done += chunkBytes) {
    const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, size - done));
    const { bytesRead } = await store.read(buffer, 0, buffer.length, offset + done);
    if (bytesRead < buffer.length) throw new Error("the saved images are truncated");
    yield buffer;
  }
}

async function contentOf(blob: Blob): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of chunksOf(blob)) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** Appends the archive's files to `store`. @returns a function that finds one by name */
async function unpack(archive: Readable, store: FileHandle): Promise<(name: string) => Blob> {
  const blobs = new Map<string, Blob>();
  const links = new Map<string, string>();
  let end = 0;
  const add = async ({ name, type, linkname }: Header, content: Readable) => {
    // Docker 20.10 stores a layer that several images share once, and links to it.
    if (type === "symlink") links.set(name, posix.join(posix.dirname(name), linkname ?? ""));
    const offset = end;
    for await (const chunk of content as AsyncIterable<Buffer>) {
      // A pipe delivers thousands of small chunks. On a busy host, the thread pool takes longer than the write.
      appendFileSync(store.fd, chunk);
      end += chunk.length;
    }
    blobs.set(name, { store, offset, size: end - offset });
  };
  const entries = extract();
  entries.on("entry", (header: Header, content: Readable, next: (error?: Error) => void) => {
    add(header, content).then(() => next(), next);
  });
  await pipeline(archive, entries);
  return (name) => {
    const blob = blobs.get(links.get(name) ?? name);
    if (!blob) throw new Error(`the output of docker save lacks ${name}`);
    return blob;
  };
}

/**
 * Reads the output of `docker save`. The layers go to a temporary file that is deleted at once and stays open, so its
 * space is freed however the process exits.
 */
export async function readSavedImages(archive: Readable): Promise<SavedImage[]> {
  const path = join(tmpdir(), `drover-images-${randomUUID()}`);
  const store = await open(path, "ax+", 0o600);
  try {
    await unlink(path);
    const find = await unpack(archive, store);
    const manifest = JSON.parse(String(await contentOf(find("manifest.json")))) as ManifestEntry[];
    const describe = async ({ Config, RepoTags, Layers }: ManifestEntry) => {
      const config = await contentOf(find(Config));
      const ids = (JSON.parse(String(config)) as { rootfs: { diff_ids?: string[] } }).rootfs.diff_ids ?? [];
      return { tags: RepoTags ?? [], config, layers: ids.map((id, i) => ({ id, blob: find(Layers[i] ?? id) })) };
    };
    const images = await Promise.all(manifest.map(describe));
    openStores.push(store);
    return images;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/**
 * The layers of `images` that an engine lacks, by id. An engine can reuse a layer only on top of the same lower layers.
 * @param present the layer ids of each image of that engine
 */
export function missingLayers(
  images: readonly SavedImage[],
  present: readonly (readonly string[])[],
): Map<string, Blob> {
  const chainsOf = (ids: readonly string[]) => ids.map((_, i) => ids.slice(0, i + 1).join());
  const known = new Set(present.flatMap(chainsOf));
  const missing = images.flatMap(({ layers }) => {
    const chains = chainsOf(layers.map(({ id }) => id));
    return layers.filter((_, i) => !known.has(chains[i] ?? ""));
  });
  return new Map(missing.map(({ id, blob }) => [id, blob]));
}

/** An archive for `docker load` that lists all layers of the images, but contains only `layers`. */
export function loadableArchive(images: readonly SavedImage[], layers: ReadonlyMap<string, Blob>): Readable {
  const fileOf = (id: string) => `${id.replace(":", "-")}.tar`;
  const manifest = images.map(
    (image, i): ManifestEntry => ({
      Config: `${i}.json`,
      RepoTags: image.tags,
      Layers: image.layers.map(({ id }) => fileOf(id)),
    }),
  );
  const listing = Buffer.from(JSON.stringify(manifest));
  async function* files() {
    yield* tarEntry("manifest.json", listing.length, [listing]);
    for (const [i, { config }] of images.entries()) yield* tarEntry(`${i}.json`, config.length, [config]);
    for (const [id, blob] of layers) yield* tarEntry(fileOf(id), blob.size, chunksOf(blob));
    yield Buffer.alloc(2 * tarBlockBytes);
  }
  return Readable.from(files(), { objectMode: false });
}

const tarBlockBytes = 512;

/** One file in the ustar format. tar-stream's `pack` stalls when a large entry is streamed into it with `pipeline`. */
async function* tarEntry(name: string, size: number, content: Iterable<Buffer> | AsyncIterable<Buffer>) {
  const header = Buffer.alloc(tarBlockBytes);
  header.write(name, 0);
  header.write("0000644", 100);
  header.write(size.toString(8).padStart(12, "0"), 124);
  header.write("0", 156);
  header.write("ustar\u000000", 257);
  // The checksum counts its own field as spaces.
  header.fill(" ", 148, 156);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148);
  yield header;
  yield* content;
  if (size % tarBlockBytes > 0) yield Buffer.alloc(tarBlockBytes - (size % tarBlockBytes));
}
