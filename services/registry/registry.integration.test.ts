import { type RequestOptions, sendRequest } from "@drover/lib/http/client";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { registryName, removeTestRegistry, startTestRegistry, type TestRegistry } from "./test/test-registry";

let registry: TestRegistry;

beforeAll(async () => {
  registry = await startTestRegistry("registry");
}, 120_000);
afterAll(() => removeTestRegistry(registry));

const status = async (url: string, options: Partial<RequestOptions>) =>
  (await sendRequest(url, { agent: false, timeoutMs: 30_000, ...options })).status;

const read = (method: string, path: string) =>
  status(`https://127.0.0.1:${registry.readingPort}${path}`, {
    method,
    servername: registryName,
    ca: registry.authority,
  });

const write = (method: string, path: string, auth?: string) =>
  status(`http://127.0.0.1:${registry.writingPort}${path}`, { method, auth });

it("serves reads over TLS without a password, and requires a password for writes", async () => {
  expect(await read("GET", "/v2/")).toBe(200);
  expect(await read("POST", "/v2/web/blobs/uploads/")).toBe(405);
  expect(await write("POST", "/v2/web/blobs/uploads/")).toBe(401);
  expect(await write("POST", "/v2/web/blobs/uploads/", "admin:wrong")).toBe(401);
  expect(await write("POST", "/v2/web/blobs/uploads/", "admin:secret")).toBe(202);
});

it("exits when either endpoint dies, so that it is restarted", async () => {
  const { container } = registry;
  await docker("exec", container, "bash", "-c", "read -r first others < /proc/1/task/1/children; kill $first");
  const isRunning = () => docker("inspect", "--format", "{{.State.Running}}", container);
  await waitFor("the container to exit", async () => (await isRunning()) === "false");
});
