import { createHash } from "node:crypto";
import http from "node:http";
import https from "node:https";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";

export const digestOf = (content: Buffer) => `sha256:${createHash("sha256").update(content).digest("hex")}`;

const manifestType = "application/vnd.docker.distribution.manifest.v2+json";

/** An image's blobs and manifest. @param layers uncompressed tar archives */
export function imageOf(layers: readonly Buffer[]): { blobs: Buffer[]; manifest: Buffer } {
  const rootfs = { type: "layers", diff_ids: layers.map(digestOf) };
  const config = Buffer.from(
    JSON.stringify({ architecture: "amd64", os: "linux", config: { Entrypoint: ["/hold"] }, rootfs }),
  );
  const compressed = layers.map((layer) => gzipSync(layer, { level: 1 }));
  const describe = (mediaType: string, blob: Buffer) => ({ mediaType, size: blob.length, digest: digestOf(blob) });
  const manifest = {
    schemaVersion: 2,
    mediaType: manifestType,
    config: describe("application/vnd.docker.container.image.v1+json", config),
    layers: compressed.map((blob) => describe("application/vnd.docker.image.rootfs.diff.tar.gzip", blob)),
  };
  return { blobs: [config, ...compressed], manifest: Buffer.from(JSON.stringify(manifest)) };
}

/** Pushes with the requests that Docker sends, but leaves no image on the host. */
export class RegistryClient {
  constructor(
    private readonly url: string,
    private readonly options: https.RequestOptions,
  ) {}

  /** Starts a request, and leaves its body to the caller. */
  open(method: string, path: string, type = "application/octet-stream") {
    const headers = { ...this.options.headers, accept: manifestType, "content-type": type };
    const options = { ...this.options, method, headers, signal: AbortSignal.timeout(180_000) };
    const request = (this.url.startsWith("https:") ? https : http).request(this.url + path, options);
    const response = new Promise<http.IncomingMessage>((resolve, reject) =>
      request.on("response", resolve).on("error", reject),
    );
    const answer = response.then(async (reply) => ({
      status: reply.statusCode ?? 0,
      location: reply.headers.location ?? "",
      body: await buffer(reply),
    }));
    return { request, answer };
  }

  send(method: string, path: string, body?: Buffer, type?: string) {
    const { request, answer } = this.open(method, path, type);
    request.end(body);
    return answer;
  }

  /** The path to which a blob is PUT. */
  async startUpload(repository: string, blob: Buffer): Promise<string> {
    const { location } = await this.expect(202, "POST", `/v2/${repository}/blobs/uploads/`);
    return `${location}&digest=${digestOf(blob)}`;
  }

  async pushBlobs(repository: string, blobs: readonly Buffer[]): Promise<void> {
    for (const blob of blobs) {
      if ((await this.send("HEAD", `/v2/${repository}/blobs/${digestOf(blob)}`)).status === 200) continue;
      await this.expect(201, "PUT", await this.startUpload(repository, blob), blob);
    }
  }

  /** @returns the image's digest */
  async push(repository: string, tag: string, { blobs, manifest }: ReturnType<typeof imageOf>): Promise<string> {
    await this.pushBlobs(repository, blobs);
    await this.expect(201, "PUT", `/v2/${repository}/manifests/${tag}`, manifest, manifestType);
    return digestOf(manifest);
  }

  /** Whether the manifest and all its blobs can be downloaded. */
  async has(repository: string, reference: string): Promise<boolean> {
    const { status, body } = await this.send("GET", `/v2/${repository}/manifests/${reference}`);
    if (status === 404) return false;
    const { config, layers } = JSON.parse(String(body)) as { config: { digest: string }; layers: { digest: string }[] };
    for (const { digest } of [config, ...layers]) await this.expect(200, "GET", `/v2/${repository}/blobs/${digest}`);
    return true;
  }

  private async expect(status: number, ...request: Parameters<RegistryClient["send"]>) {
    const answer = await this.send(...request);
    if (answer.status !== status)
      throw new Error(`${request[0]} ${request[1]} returned ${answer.status}: ${answer.body}`);
    return answer;
  }
}
