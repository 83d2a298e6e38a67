import { createHash } from "node:crypto";
import { once } from "node:events";
import { createReadStream, createWriteStream } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { repository, tagOf } from "../docker/image-name";
import { saveImages } from "../ssh/copy-images";
import { type Blob, chunksOf } from "../ssh/saved-images";

const idleTimeoutMs = 120_000;

const mediaTypes = {
  manifest: "application/vnd.docker.distribution.manifest.v2+json",
  config: "application/vnd.docker.container.image.v1+json",
  gzip: "application/vnd.docker.image.rootfs.diff.tar.gzip",
  zstd: "application/vnd.docker.image.rootfs.diff.tar.zstd",
};

/** Compressed formats by their first two bytes. The containerd store saves layers compressed, and the classic store does not. */
const signatures: Readonly<Record<string, string>> = { "1f8b": mediaTypes.gzip, "28b5": mediaTypes.zstd };

export interface Target {
  /** `host:port` of the registry, which is reached over plain HTTP. */
  registry: string;
  username: string;
  password: string;
}

interface Descriptor {
  mediaType: string;
  size: number;
  digest: string;
}

/**
 * Pushes an image through this process: it reads the image from the engine, and uploads what the registry lacks.
 * @param name the repository and tag in the registry
 * @returns the digest
 */
export async function uploadImage(
  image: string,
  name: string,
  target: Target,
  progress: (line: string) => void,
): Promise<string> {
  const base = `/v2/${repository(name)}`;
  // A wrong password is reported before the slow steps.
  await send(target, "GET", "/v2/");
  progress("reading it from the Docker engine");
  const [saved] = await saveImages([image]);
  if (!saved) throw new Error("the output of docker save has no image");
  const folder = await mkdtemp(join(tmpdir(), "drover-upload-"));
  const file = join(folder, "blob");
  const upload = async (mediaType: string, what: string): Promise<Descriptor> => {
    const blob = { mediaType, ...(await measure(createReadStream(file))) };
    if ((await send(target, "HEAD", `${base}/blobs/${blob.digest}`)).statusCode !== 404) return blob;
    progress(`uploading ${what} (${Math.ceil(blob.size / 1e6)} MB)`);
    const { location = "" } = (await send(target, "POST", `${base}/blobs/uploads/`)).headers;
    const { pathname, search } = new URL(location, `http://${target.registry}`);
    const path = `${pathname}${search}${search ? "&" : "?"}digest=${blob.digest}`;
    await send(target, "PUT", path, { ...blob, mediaType: "application/octet-stream", data: createReadStream(file) });
    return blob;
  };
  try {
    const layers: Descriptor[] = [];
    for (const [i, { blob }] of saved.layers.entries()) {
      layers.push(await upload(await writeCompressed(blob, file), `layer ${i + 1} of ${saved.layers.length}`));
    }
    await writeFile(file, saved.config);
    const config = await upload(mediaTypes.config, "the configuration");
    const manifest = [
      Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: mediaTypes.manifest, config, layers })),
    ];
    const { size, digest } = await measure(manifest);
    const body = { mediaType: mediaTypes.manifest, size, data: Readable.from(manifest) };
    await send(target, "PUT", `${base}/manifests/${tagOf(name)}`, body);
    return digest;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** @returns the media type */
async function writeCompressed(blob: Blob, file: string): Promise<string> {
  const { buffer: start } = await blob.store.read(Buffer.alloc(2), 0, 2, blob.offset);
  const found = signatures[start.toString("hex")];
  await pipeline(chunksOf(blob), found ? new PassThrough() : createGzip(), createWriteStream(file));
  return found ?? mediaTypes.gzip;
}

async function measure(chunks: Iterable<Buffer> | AsyncIterable<Buffer>): Promise<{ size: number; digest: string }> {
  const hash = createHash("sha256");
  let size = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    size += chunk.length;
  }
  return { size, digest: `sha256:${hash.digest("hex")}` };
}

/** @throws Error for every error status, except a 404 in response to HEAD */
async function send(
  { registry, username, password }: Target,
  method: string,
  path: string,
  body?: { mediaType: string; size: number; data: Readable },
): Promise<IncomingMessage> {
  const headers = body && { "content-type": body.mediaType, "content-length": body.size };
  const options = {
    method,
    headers,
    auth: `${username}:${password}`,
    timeout: machineTimeout(idleTimeoutMs),
    agent: false,
  };
  const sent = request(`http://${registry}${path}`, options);
  sent.on("timeout", () =>
    sent.destroy(new Error(`the registry did not respond for ${machineTimeout(idleTimeoutMs) / 1000} s`)),
  );
  // A failure destroys the request, which reports it below.
  pipeline(body?.data ?? [], sent).catch(() => {});
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const [{ statusCode = 0 }, message] = [response, await text(response)];
  if (statusCode < 400 || (statusCode === 404 && method === "HEAD")) return response;
  const cause = statusCode === 401 ? "unauthorized" : message.trim().slice(0, 500);
  throw new Error(`the registry responded to ${method} ${path.split("?")[0]} with ${statusCode}: ${cause}`);
}
