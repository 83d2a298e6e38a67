import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { knownHosts } from "../../components/machines/ssh-options";
import { passphraseFile, root, stateDir } from "../host/paths";
import { importState } from "../pulumi/deployment";
import { configFile, listStacks } from "../pulumi/stack";
import { recoverState } from "./recover-state";

vi.mock("../host/paths", async (original) => {
  const { tmpdir } = await import("node:os");
  const root = `${tmpdir()}/drover-recover-${crypto.randomUUID()}`;
  return {
    ...(await original<object>()),
    root,
    stateDir: `${root}/.drover`,
    passphraseFile: `${root}/.drover/passphrase`,
  };
});
vi.mock("../../components/machines/ssh-options", () => ({ knownHosts: () => ".drover/known_hosts" }));
vi.mock("../pulumi/stack", async (original) => ({ ...(await original<object>()), listStacks: vi.fn() }));
vi.mock("../pulumi/deployment");
vi.mock("../pulumi/load-stack");
vi.mock("../terminal/progress");

const saved = {
  savedAt: "2030-01-01T00:00:00Z",
  environmentFile: 'encryptionsalt: v1:salt\nconfig:\n  drover:slaves: "5"\n',
  deployment: '{"version":3}',
  passphrase: "saved passphrase",
  knownHosts: "ops100 ssh-ed25519 AAAA\n",
};
const read = (file: string) => readFileSync(file, "utf8");

beforeEach(() => {
  for (const folder of [stateDir, join(root, "stacks")]) mkdirSync(folder, { recursive: true });
  writeFileSync(passphraseFile, "generated passphrase");
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", undefined);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE_FILE", undefined);
  vi.mocked(importState).mockReset();
  vi.mocked(listStacks).mockResolvedValue([]);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

test("installs the saved files and keeps the different ones, also when it is repeated after a failure", async () => {
  writeFileSync(configFile("prod"), "config: {}\n");
  vi.mocked(importState).mockRejectedValueOnce(new Error("interrupted"));
  await expect(recoverState("prod", saved)).rejects.toThrow("interrupted");
  vi.mocked(listStacks).mockResolvedValue([{ name: "prod", resourceCount: 0 }]);
  await recoverState("prod", saved);

  expect(importState).toHaveBeenLastCalledWith("prod", { version: 3 });
  expect([configFile("prod"), passphraseFile, join(root, knownHosts("prod"))].map(read)).toEqual([
    saved.environmentFile,
    saved.passphrase,
    saved.knownHosts,
  ]);
  expect(statSync(passphraseFile).mode & 0o777).toBe(0o600);
  expect(readdirSync(join(root, "stacks"))).toHaveLength(2);
  expect(read(`${configFile("prod")}.before-recover`)).toBe("config: {}\n");
  const former = readdirSync(stateDir).filter((name) => name.endsWith(".old"));
  expect(former.map((name) => read(join(stateDir, name)))).toEqual(["generated passphrase"]);
});

test.each([
  ["an existing state", [{ name: "prod", resourceCount: 7 }], undefined, "already has a state of prod"],
  ["another stack's passphrase", [{ name: "local" }], undefined, "a different passphrase from local"],
  ["a different passphrase variable", [], "other", "PULUMI_CONFIG_PASSPHRASE is not the passphrase"],
])("%s stops it before any change", async (_, stacks, variable, message) => {
  vi.mocked(listStacks).mockResolvedValue(stacks);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", variable);
  await expect(recoverState("prod", saved)).rejects.toThrow(message);
  expect(read(passphraseFile)).toBe("generated passphrase");
  expect(readdirSync(join(root, "stacks"))).toEqual([]);
  expect(importState).not.toHaveBeenCalled();
});
