import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it, vi } from "vitest";
import { type MockEngine, mockDocker } from "./test/other-hosts";

const disk = vi.hoisted(() => ({ freeGb: 0, hasModes: true }));
vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  return {
    ...fs,
    statfsSync: (path: string) => ({ ...fs.statfsSync(path), bavail: disk.freeGb * 1000, bsize: 1e6 }),
    chmodSync: (path: string, mode: number) => disk.hasModes && fs.chmodSync(path, mode),
  };
});
beforeEach(() => void Object.assign(disk, { freeGb: 1, hasModes: true }));

async function hostWith(engine?: MockEngine) {
  const folder = mockDocker(engine);
  vi.stubEnv("DROVER_CACHE_DIR", join(folder, "cache"));
  vi.stubEnv("DROVER_STATE_DIR", folder);
  return { folder, ...(await import("./preflight")) };
}

it("demands 10 GB only before the first cluster on Docker", async () => {
  const { folder, checkFreeDisk } = await hostWith();
  disk.freeGb = 9.9;
  expect(() => checkFreeDisk(true)).toThrow(/^not enough disk: 9.9 GB are free in \S+, and 10 GB are needed/);
  expect(() => checkFreeDisk(false)).not.toThrow();
  mkdirSync(join(folder, "cache"));
  expect(() => checkFreeDisk(true)).not.toThrow();
  disk.freeGb = 1.9;
  expect(() => checkFreeDisk(true)).toThrow("2 GB are needed");
});

it("demands the space for images before they are built, and only a reserve afterwards", async () => {
  const { folder, checkEngineDisk } = await hostWith({ cases: '"image ls"*) cat $MOCK/images ;;' });
  disk.freeGb = 3;
  writeFileSync(join(folder, "images"), "");
  await expect(checkEngineDisk()).rejects.toThrow(`3.0 GB are free in ${folder}, and 6 GB are needed`);
  writeFileSync(join(folder, "images"), "0123456789ab\n");
  await expect(checkEngineDisk()).resolves.toBeUndefined();
  disk.freeGb = 1;
  await expect(checkEngineDisk()).rejects.toThrow("2 GB are needed");
});

it.each<[string, MockEngine]>([
  ["whose folder is not on the host", { info: { DockerRootDir: "/nonexistent/docker" } }],
  ["in Docker Desktop's virtual machine", { info: { Name: "docker-desktop" } }],
  ["on another machine", { context: "default ssh://me@builder" }],
])("does not check the disk of an engine %s", async (_, engine) => {
  await expect((await hostWith(engine)).checkEngineDisk()).resolves.toBeUndefined();
});

it("makes a copied key private, and explains a file system that cannot", async () => {
  const { folder, checkPrivateFiles } = await hostWith();
  const key = join(folder, "key");
  const { chmodSync } = await vi.importActual<typeof import("node:fs")>("node:fs");
  for (const file of [key, join(folder, "passphrase")]) {
    writeFileSync(file, "secret");
    chmodSync(file, 0o777);
  }
  disk.hasModes = false;
  expect(() => checkPrivateFiles(key)).toThrow("Under WSL2, move the project");
  disk.hasModes = true;
  checkPrivateFiles(key);
  expect(statSync(key).mode & 0o777).toBe(0o600);
});
