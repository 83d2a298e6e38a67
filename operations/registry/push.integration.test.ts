import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { docker } from "@drover/lib/test/image";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { createCertificateAuthority, issueServerCertificate } from "../../plugins/drover/pki/certificates";
import { removeTestRegistry, startTestRegistry, type TestRegistry } from "../../services/registry/test/test-registry";
import { loadableArchive } from "../ssh/saved-images";
import { openRegistryProxy } from "./local-proxy";
import { pushImage } from "./push-image";
import { uploadImage } from "./upload-image";

const host = "docker.test.invalid";
let registry: TestRegistry;

beforeAll(async () => {
  registry = await startTestRegistry("push");
}, 120_000);
afterAll(() => removeTestRegistry(registry));

/** A mock load balancer that terminates TLS and forwards the registry's host name. */
async function frontDoor(): Promise<{ url: string; proxy: Parameters<typeof openRegistryProxy>[1] }> {
  const authority = await createCertificateAuthority("test");
  const { serverCertificate, serverKey } = await issueServerCertificate(authority, "test.invalid");
  const server = createServer({ cert: serverCertificate, key: serverKey }, (asked, reply) => {
    const { method, url: path, headers } = asked;
    if (!headers.host?.startsWith(`${host}:`)) return reply.writeHead(421).end();
    const passedOn = request({ host: "127.0.0.1", port: registry.writingPort, method, path, headers }, (answer) => {
      answer.pipe(reply.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    return asked.pipe(passedOn);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const url = `https://${host}:${(server.address() as AddressInfo).port}`;
  return { url, proxy: { caCertificate: authority.caCertificate, address: "127.0.0.1" } };
}

/** Creates an image of one file. */
async function importImage(image: string): Promise<void> {
  const archive = join(mkdtempSync(join(tmpdir(), "drover-push-")), "small.tar");
  execFileSync("tar", ["-cf", archive, "-C", __dirname, "push.integration.test.ts"]);
  await docker("import", archive, image);
  rmSync(dirname(archive), { recursive: true });
  onTestFinished(async () => void (await docker("rmi", image)));
}

it("pushes through the load balancer only with the password, and keeps the local tags", async () => {
  const image = "example.org/drover-test/pushed:2";
  await importImage(image);
  const names = () => docker("inspect", "--format", "{{.RepoTags}} {{.RepoDigests}}", image);
  const before = await names();
  const { url, proxy: front } = await frontDoor();
  const proxy = await openRegistryProxy(url, front);
  onTestFinished(() => proxy.close());
  const push = (what: string, password: string) =>
    pushImage(what, { registry: proxy.address, username: "admin", password }, () => {});

  await expect(push(image, "wrong")).rejects.toThrow(/was not pushed: .*(denied|unauthorized|no basic auth)/);
  const [name, digest] = (await push(image, "secret")).split("@");
  expect(name).toBe("drover-test/pushed");
  const found = await fetch(`http://127.0.0.1:${registry.writingPort}/v2/${name}/manifests/2`, {
    headers: {
      accept: "application/vnd.docker.distribution.manifest.v2+json",
      authorization: `Basic ${btoa("admin:secret")}`,
    },
  });
  expect(found.headers.get("docker-content-digest")).toBe(digest);
  expect(await names()).toBe(before);
  await expect(push("drover-test/nobody", "secret")).rejects.toThrow(
    "neither a folder nor an image drover-test/nobody",
  );
});

it("rejects an image for ARM", async () => {
  // `docker import` of Docker 20.10 ignores the architecture.
  const config = Buffer.from(JSON.stringify({ architecture: "arm64", os: "linux", rootfs: { type: "layers" } }));
  const archive = loadableArchive([{ tags: ["drover-test/arm:latest"], config, layers: [] }], new Map());
  execFileSync("docker", ["load"], { input: await buffer(archive) });
  onTestFinished(async () => void (await docker("rmi", "drover-test/arm")));
  const target = { registry: `127.0.0.1:${registry.writingPort}`, username: "admin", password: "secret" };
  await expect(pushImage("drover-test/arm", target, () => {})).rejects.toThrow(
    "it is built for linux/arm64, and the slaves run linux/amd64. Build or pull it with --platform linux/amd64.",
  );
});

it("uploads an image without the engine's help, and each layer only once", async () => {
  const image = "drover-test/uploaded:1";
  await importImage(image);
  const { url, proxy: front } = await frontDoor();
  const proxy = await openRegistryProxy(url, front);
  onTestFinished(() => proxy.close());
  const lines: string[] = [];
  const upload = (password: string) =>
    uploadImage(image, image, { registry: proxy.address, username: "admin", password }, (line) => lines.push(line));

  await expect(upload("wrong")).rejects.toThrow("401: unauthorized");
  const digest = await upload("secret");
  expect(await upload("secret")).toBe(digest);
  expect(lines.filter((line) => line.startsWith("uploading layer"))).toHaveLength(1);

  const config = mkdtempSync(join(tmpdir(), "drover-push-"));
  onTestFinished(() => rmSync(config, { recursive: true }));
  const address = `127.0.0.1:${registry.writingPort}`;
  writeFileSync(join(config, "config.json"), JSON.stringify({ auths: { [address]: { auth: btoa("admin:secret") } } }));
  const pulled = `${address}/drover-test/uploaded@${digest}`;
  const layersOf = (name: string) => docker("inspect", "--format", "{{.RootFS.Layers}}", name);
  const layers = await layersOf(image);
  await docker("rmi", image);
  await docker("--config", config, "pull", pulled);
  await docker("tag", pulled, image);
  onTestFinished(async () => void (await docker("rmi", pulled)));
  expect(await layersOf(pulled)).toBe(layers);
});
