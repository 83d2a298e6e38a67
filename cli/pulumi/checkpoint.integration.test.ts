import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { backendDir, passphraseFile, root, stateDir } from "../host/paths";
import { hasCheckpoint, readCheckpoint } from "./checkpoint";
import { exportState, importState, tryExportState } from "./deployment";
import { outputs, pulumi, stackExists } from "./stack";
import type { State } from "./state";

// The real Pulumi CLI writes the state, in an empty project.
vi.mock("../host/paths", async (original) => {
  const root = (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/drover-checkpoint-`);
  const stateDir = `${root}/.drover`;
  const files = { backendDir: `${stateDir}/backend`, passphraseFile: `${stateDir}/passphrase` };
  return { ...(await original<object>()), root, stateDir, pulumiHome: `${stateDir}/pulumi`, ...files };
});

const stack = "ci";
const passphrase = randomBytes(32).toString("base64url");
const file = join(backendDir, ".pulumi", "stacks", "drover", `${stack}.json`);
const keysFile = join(stateDir, "state-keys.json");
const secret = (value: unknown) => ({
  "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
  plaintext: JSON.stringify(value),
});
const exportWithPulumi = async (...flags: string[]): Promise<State> =>
  JSON.parse(await pulumi(["stack", "export", "-s", stack, ...flags]));

async function store(values: Record<string, unknown>): Promise<void> {
  const type = "pulumi:pulumi:Stack";
  const resources = [{ urn: `urn:pulumi:${stack}::drover::${type}::drover-${stack}`, type, outputs: values }];
  const { deployment } = await exportWithPulumi();
  await importState(stack, { version: 3, deployment: { ...deployment, resources } });
}

let stored: string;
let exported: State;

beforeAll(async () => {
  for (const name of ["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"]) vi.stubEnv(name, undefined);
  vi.stubEnv("PULUMI_BACKEND_URL", `file://${backendDir}?metadata=skip`);
  mkdirSync(backendDir, { recursive: true });
  writeFileSync(passphraseFile, passphrase);
  writeFileSync(join(root, "Pulumi.yaml"), "name: drover\nruntime: nodejs\n");
  await pulumi(["stack", "init", stack]);
  await store({ slaves: 2, ssh: secret({ user: "<ü>", privateKey: secret("a\nb") }), list: [secret(1), null] });
  stored = readFileSync(file, "utf8");
  exported = await exportWithPulumi("--show-secrets");
}, 60_000);

beforeEach(() => {
  writeFileSync(file, stored);
  writeFileSync(passphraseFile, passphrase);
  for (const each of [keysFile, `${file}.gz`]) rmSync(each, { force: true, recursive: true });
});
afterEach(() => {
  for (const name of ["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"]) vi.stubEnv(name, undefined);
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

it("reads a state as Pulumi exports it, with and without secrets", async () => {
  expect(await readCheckpoint(stack)).toEqual(exported);
  expect(await readCheckpoint(stack, { encrypted: true })).toEqual(await exportWithPulumi());
  expect((await outputs(stack)).ssh).toEqual({ user: "<ü>", privateKey: "a\nb" });
});

it("returns the current state after a change, also with deeply nested secrets", async () => {
  await exportState(stack);
  await store({ slaves: secret([secret([secret(3)])]) });
  expect((await outputs(stack)).slaves).toEqual([[3]]);
});

it("saves the key of the generated passphrase, and still needs that passphrase", async () => {
  await readCheckpoint(stack);
  expect(statSync(keysFile).mode & 0o777).toBe(0o600);
  expect(await readCheckpoint(stack)).toEqual(exported);
  writeFileSync(passphraseFile, randomBytes(32).toString("base64url"));
  await expect(exportState(stack)).rejects.toThrow("incorrect passphrase: the secrets of this environment");
  rmSync(passphraseFile);
  expect(await readCheckpoint(stack)).toBeUndefined();
});

it("prefers the user's passphrase to a saved key", async () => {
  await readCheckpoint(stack);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "wrong");
  expect(await readCheckpoint(stack)).toBeUndefined();
});

it("saves no key for a passphrase from the environment or from the user's file", async () => {
  writeFileSync(join(root, "own"), `${passphrase}\n`);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE_FILE", "own");
  expect(await readCheckpoint(stack)).toEqual(exported);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", passphrase);
  expect(await readCheckpoint(stack)).toEqual(exported);
  expect(existsSync(keysFile)).toBe(false);
});

it("saves no key for a passphrase that the user chose", async () => {
  writeFileSync(passphraseFile, "guessable");
  await pulumi(["stack", "init", "chosen"]);
  expect(await readCheckpoint("chosen")).toBeDefined();
  expect(existsSync(keysFile)).toBe(false);
});

it("works when the saved keys are damaged or cannot be written", async () => {
  for (const text of ["{", "null", `{"${stack}":"AAAA"}`]) {
    writeFileSync(keysFile, text);
    expect(await readCheckpoint(stack)).toEqual(exported);
  }
  rmSync(keysFile);
  mkdirSync(keysFile);
  expect(await readCheckpoint(stack)).toEqual(exported);
});

it("knows which stacks exist", async () => {
  expect([hasCheckpoint(stack), hasCheckpoint("other")]).toEqual([true, false]);
  expect(await tryExportState("other")).toBeUndefined();
});

it("leaves a compressed checkpoint to Pulumi", async () => {
  writeFileSync(file, gzipSync(stored));
  renameSync(file, `${file}.gz`);
  expect(await stackExists(stack)).toBe(true);
  expect(await tryExportState(stack)).toEqual(exported);
});

it("leaves other backends, formats and secrets providers to Pulumi", async () => {
  for (const backend of ["s3://bucket", `file://${backendDir}?prefix=team/`, `file://${root}`]) {
    expect(hasCheckpoint(stack, backend)).toBeUndefined();
    expect(await readCheckpoint(stack, { backend })).toBeUndefined();
  }
  expect(hasCheckpoint(`organization/drover/${stack}`)).toBeUndefined();
  const edits = [stored.replace('"version": 3', '"version": 5'), stored.replace('"passphrase"', '"cloud"'), "{"];
  for (const text of edits) {
    writeFileSync(file, text);
    expect(await readCheckpoint(stack)).toBeUndefined();
  }
});
