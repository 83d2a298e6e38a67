import { mkdtempSync, rmSync } from "node:fs";
import { chmod, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";

// `up` runs its checks of the host, and stops before the images. The host has Linux's default inotify limit, and a file
// system that ignores changes of modes.
vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  const limit = "/proc/sys/fs/inotify/max_user_instances";
  return {
    ...fs,
    readFileSync: (path: string, encoding: "utf8") => (path === limit ? "128\n" : fs.readFileSync(path, encoding)),
    chmodSync() {},
  };
});
const execAsRoot = vi.hoisted(() => vi.fn(async (_command: string, _args: readonly string[]) => ""));
vi.mock("../host/root", () => ({ execAsRoot }));
vi.mock("../setup", () => ({
  async setUpPulumi() {},
  async setUpTools() {},
  setUpImages: () => Promise.reject(new Error("reached the images")),
}));
vi.mock("../host/preflight", async (original) => ({
  ...(await original<object>()),
  checkFreeDisk() {},
  checkPorts() {},
}));
vi.mock("../host/subnet");
vi.mock("../pulumi/conflicts");
vi.mock("../pulumi/load-stack");
vi.mock("../pulumi/lock", () => ({ withStackLock: (_stack: string, work: () => unknown) => work() }));
vi.mock("../pulumi/preview");
vi.mock("../rotation/check-step");
vi.mock("../steps/step");
vi.mock("../terminal/progress");

const state = mkdtempSync(join(tmpdir(), "drover-up-"));
afterAll(() => rmSync(state, { recursive: true }));
vi.stubEnv("DROVER_STATE_DIR", state);
const { up } = await import("./up");

it("raises the host's inotify limit before it creates machines on Docker", async () => {
  await expect(up("local", { check: false })).rejects.toThrow("reached the images");
  const asRoot = execAsRoot.mock.calls.flatMap(([, args]) => args);
  expect(asRoot).toEqual(expect.arrayContaining(["512", "/proc/sys/fs/inotify/max_user_instances"]));
});

it("rejects a file system that cannot keep a key private", async () => {
  const passphrase = join(state, "passphrase");
  await writeFile(passphrase, "secret");
  onTestFinished(() => rm(passphrase));
  await chmod(passphrase, 0o777);
  await expect(up("local", { check: false })).rejects.toThrow("Under WSL2, move the project");
});
