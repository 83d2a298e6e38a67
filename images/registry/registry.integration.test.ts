import { request as plainRequest } from "node:http";
import { type RequestOptions, request } from "node:https";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { registryName, removeTestRegistry, startTestRegistry, type TestRegistry } from "./test/test-registry";

let registry: TestRegistry;

beforeAll(async () => {
  registry = await startTestRegistry("registry");
}, 120_000);
afterAll(() => removeTestRegistry(registry));

function status(send: typeof request, options: RequestOptions): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const asked = send({ host: "127.0.0.1", agent: false, ...options }, (answer) => {
      answer.resume();
      resolve(answer.statusCode);
    });
    asked.on("error", reject);
    asked.end();
  });
}

const read = (method: string, path: string) =>
  status(request, { method, path, port: registry.readingPort, servername: registryName, ca: registry.authority });

const write = (method: string, path: string, auth?: string) =>
  status(plainRequest, { method, path, port: registry.writingPort, auth });

it("is read by the cluster's certificate and without a password, and written with one only", async () => {
  expect(await read("GET", "/v2/")).toBe(200);
  expect(await read("POST", "/v2/web/blobs/uploads/")).toBe(405);
  expect(await write("POST", "/v2/web/blobs/uploads/")).toBe(401);
  expect(await write("POST", "/v2/web/blobs/uploads/", "admin:wrong")).toBe(401);
  expect(await write("POST", "/v2/web/blobs/uploads/", "admin:secret")).toBe(202);
});

it("ends when one of its doors is closed, so that it is started again", async () => {
  const { container } = registry;
  await docker("exec", container, "bash", "-c", "read -r first others < /proc/1/task/1/children; kill $first");
  const isRunning = () => docker("inspect", "--format", "{{.State.Running}}", container);
  await waitFor("its end", async () => (await isRunning()) === "false");
});
