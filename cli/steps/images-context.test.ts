import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { mockDocker } from "../host/test/other-hosts";

// The tags are beside the point, and computing them would compile every service.
vi.mock("../images/references", () => ({ referencesOf: async () => ({}) }));

async function recordedEngine(context: string): Promise<string | undefined> {
  const folder = mockDocker({ context, cases: '"image inspect"*) echo amd64 ;;' });
  vi.stubEnv("DROVER_STATE_DIR", folder);
  vi.stubEnv("DROVER_CACHE_DIR", folder);
  const [{ imagesStep }, { stackEnvironment }] = [await import("./images"), await import("../pulumi/stack")];
  await (await imagesStep(stackEnvironment("azure"))).check();
  return JSON.parse(readFileSync(join(folder, "images.json"), "utf8")).engine;
}

it("tells Pulumi which engine a Docker context selects", async () => {
  expect(await recordedEngine("builder ssh://me@builder")).toBe("ssh://me@builder");
});

it("asks for DOCKER_HOST in place of a context that may need certificates", async () => {
  await expect(recordedEngine("builder tcp://builder:2376")).rejects.toThrow("Set DOCKER_HOST=tcp://builder:2376");
});
