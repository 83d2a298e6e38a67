import { randomBytes } from "node:crypto";
import { docker } from "@drover/lib/test/image";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cleanUpPath } from "./clean-up";
import { digestOf, imageOf, RegistryClient } from "./test/registry-client";
import { removeTestRegistry, startTestRegistry, type TestRegistry } from "./test/test-registry";

let registry: TestRegistry;

beforeAll(async () => {
  registry = await startTestRegistry("registry-clean-up");
}, 600_000);
afterAll(() => removeTestRegistry(registry));

const clientFor = (auth: string) => new RegistryClient(`http://127.0.0.1:${registry.writingPort}`, { auth });

const cleanUp = (client: RegistryClient, references?: string[]) =>
  client.send("POST", cleanUpPath, Buffer.from(JSON.stringify({ retention: { days: 1e-9 }, references })));

it("rejects a wrong password, and a request without references", async () => {
  expect((await cleanUp(clientFor("admin:wrong"), [])).status).toBe(401);
  expect((await cleanUp(clientFor("admin:secret"))).status).toBe(400);
});

it("deletes an expired image with its own layers, and spares a push in progress", async () => {
  const client = clientFor("admin:secret");
  const base = randomBytes(1000);
  const release = () => imageOf([base, randomBytes(1000)]);
  const [expired, referenced, tagged, pushing] = [release(), release(), release(), release()];
  for (const image of [expired, referenced, tagged]) await client.push("team/web", "latest", image);
  const references = [digestOf(referenced.manifest)];
  expect(String((await cleanUp(client, references)).body)).toBe("3 images are kept\n");

  // No manifest references these blobs yet, and one upload stays open for longer than the clean-up waits for quiet.
  const [config = Buffer.alloc(0), ...layers] = pushing.blobs;
  await client.pushBlobs("other", layers);
  const upload = client.open("PUT", await client.startUpload("other", config));
  upload.request.write(config.subarray(0, 10));
  const cleaning = cleanUp(client, references);
  expect(await Promise.race([cleaning, new Promise((resolve) => setTimeout(resolve, 20_000, "waiting"))])).toBe(
    "waiting",
  );
  upload.request.end(config.subarray(10));
  expect((await upload.answer).status).toBe(201);
  await client.push("other", "1", { ...pushing, blobs: [] });

  expect(String((await cleaning).body)).toBe(`deleted team/web@${digestOf(expired.manifest)}\n3 images are kept\n`);
  expect(await client.has("team/web", digestOf(expired.manifest))).toBe(false);
  expect(await client.has("team/web", digestOf(referenced.manifest))).toBe(true);
  expect(await client.has("team/web", "latest")).toBe(true);
  expect(await client.has("other", "1")).toBe(true);
  const files = await docker("exec", registry.container, "find", "/var/lib/registry/docker");
  const isStored = (blob: Buffer) => files.includes(digestOf(blob).slice("sha256:".length));
  expect([expired.manifest, ...expired.blobs].map(isStored)).toEqual([false, false, true, false]);

  await client.push("team/web", "again", expired);
  expect(await client.has("team/web", "again")).toBe(true);
});
