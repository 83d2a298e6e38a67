import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { readStackFile } from "../../stacks/file/read";
import { parseReference, pinImages, pinned } from "./pin";

const digest = `sha256:${"ab".repeat(32)}`;
let server: Server;
let host = "";

beforeAll(async () => {
  server = createServer((request, response) => {
    const url = new URL(request.url ?? "", `http://${host}`);
    if (url.pathname === "/token") {
      response.end(
        JSON.stringify({ token: `for ${url.searchParams.get("scope")} of ${url.searchParams.get("service")}` }),
      );
    } else if (request.headers.authorization !== "Bearer for repository:team/app:pull of registry") {
      const realm = `Bearer realm="http://${host}/token",service="registry"`;
      response.writeHead(401, { "www-authenticate": realm }).end();
    } else if (request.method === "HEAD" && url.pathname === "/v2/team/app/manifests/1.2") {
      response.writeHead(200, { "docker-content-digest": digest }).end();
    } else {
      response.writeHead(404).end();
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());

describe("an image reference", () => {
  it.each([
    ["zookeeper:3.8.6", "https://registry-1.docker.io", "library/zookeeper", "3.8.6"],
    ["mesosphere/marathon:v1.11.24", "https://registry-1.docker.io", "mesosphere/marathon", "v1.11.24"],
    [`registry.example.org:5000/a/b/c:1@${digest}`, "https://registry.example.org:5000", "a/b/c", "1"],
  ])("%s is parsed as Docker does", (text, registry, repository, tag) => {
    expect(parseReference(text)).toMatchObject({ registry, repository, tag });
  });

  it("gets its tag's current digest, which replaces an earlier one", async () => {
    expect(await pinned(`${host}/team/app:1.2`)).toBe(`${host}/team/app:1.2@${digest}`);
    expect(await pinned(`${host}/team/app:1.2@sha256:${"00".repeat(32)}`)).toBe(`${host}/team/app:1.2@${digest}`);
  });

  it("is rejected when the registry lacks it or it has no tag", async () => {
    await expect(pinned(`${host}/team/app:9`)).rejects.toThrow(
      `${host}/team/app:9 cannot be pinned: http://${host}/v2/team/app/manifests/9 returned HTTP 404`,
    );
    expect(() => parseReference("zookeeper")).toThrow("zookeeper names no tag");
  });
});

describe("pinning an environment file", () => {
  function environmentWith(images: string): { file: string; text: string } {
    const folder = mkdtempSync(join(tmpdir(), "drover-pin-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "Pulumi.test.yaml");
    const text = `# Our cluster.\nconfig:\n  drover:slaves: "2"\n  drover:images:\n${images}`;
    writeFileSync(file, text);
    return { file, text };
  }

  it("adds the digests and keeps everything else", async () => {
    const { file, text } = environmentWith(`    haproxy: ${host}/team/app:1.2 # patched\n`);
    await pinImages("test", file);
    expect(readFileSync(file, "utf8")).toBe(text.replace(":1.2", `:1.2@${digest}`));
  });

  it.each([
    ["a key without its namespace", (image) => `config:\n  images:\n    haproxy: ${image}\n`],
    ["JSON text", (image) => `config:\n  drover:images: '{"haproxy":"${image}"}'\n`],
    ["a merge key", (image) => `config:\n  <<: { drover:images: { haproxy: "${image}" } }\n`],
  ])("finds the images in %s", async (_, textWith) => {
    const { file } = environmentWith("");
    writeFileSync(file, textWith(`${host}/team/app:1.2`));
    await pinImages("test", file);
    const { config } = readStackFile("test", readFileSync(file, "utf8"));
    expect(JSON.parse(config["drover:images"])).toEqual({ haproxy: `${host}/team/app:1.2@${digest}` });
  });

  it("pins an image and its alias", async () => {
    const { file } = environmentWith(`    haproxy: &image ${host}/team/app:1.2\n    bind: *image\n`);
    await pinImages("test", file);
    const { config } = readStackFile("test", readFileSync(file, "utf8"));
    const reference = `${host}/team/app:1.2@${digest}`;
    expect(JSON.parse(config["drover:images"])).toEqual({ haproxy: reference, bind: reference });
  });

  it("writes nothing when one image cannot be pinned", async () => {
    const { file, text } = environmentWith(`    haproxy: ${host}/team/app:1.2\n    bind: ${host}/team/app:9\n`);
    await expect(pinImages("test", file)).rejects.toThrow(/app:9 cannot be pinned.*\n.* was not changed/);
    expect(readFileSync(file, "utf8")).toBe(text);
  });
});
