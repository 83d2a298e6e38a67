import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";

const volumes = vi.hoisted(() => new Set<string>());
vi.mock("../host/exec", () => ({
  async tryExec(_docker: string, [, action, ...args]: string[]) {
    const name = args.at(-1) ?? "";
    if (action === "rm") volumes.delete(name);
    return action === "inspect" && !volumes.has(name) ? undefined : "";
  },
}));

it("removes a store when the last project that uses it moves on or is deleted", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-claims-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  vi.stubEnv("DROVER_CACHE_DIR", folder);
  const use = async (project: string, store: string) => {
    mkdirSync(join(folder, project), { recursive: true });
    vi.stubEnv("DROVER_STATE_DIR", join(folder, project));
    vi.resetModules();
    const { claimStore, releaseOtherStores } = await import("./store-claims");
    await claimStore(store);
    volumes.add(store);
    await releaseOtherStores(store);
    return [...volumes];
  };
  await use("a", "one");
  await use("b", "one");
  expect(await use("a", "two")).toEqual(["one", "two"]);
  expect(await use("b", "three")).toEqual(["two", "three"]);
  rmSync(join(folder, "b"), { recursive: true });
  expect(await use("a", "two")).toEqual(["two"]);
});
