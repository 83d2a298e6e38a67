import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { passphraseFile, root } from "../host/paths";
import { currentBackend, displayUrl, isBackendShared, localBackendUrl } from "./backend";
import { holdersIn } from "./backend-lock";
import { passesOnlyConfig } from "./preview";
import { pulumiEnv } from "./pulumi-env";
import { mergeRecords } from "./shared-records";
import { outputsIn } from "./state";

vi.mock("../host/paths", async (original) => {
  const root = (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/drover-backend-`);
  return { ...(await original<object>()), root, backendDir: `${root}/backend`, pulumiHome: `${root}/pulumi` };
});

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}
const logIn = () => write("home/.pulumi/credentials.json", '{"current":"s3://login"}');

beforeEach(() => {
  vi.stubEnv("HOME", join(root, "home"));
  for (const name of ["PULUMI_BACKEND_URL", "PULUMI_HOME", "PULUMI_CREDENTIALS_PATH"]) vi.stubEnv(name, undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true, force: true });
});

it("prefers the variable to backend.url, backend.url to a login, and a login to the local backend", () => {
  expect(currentBackend()).toEqual({ url: localBackendUrl, source: "default" });
  expect(isBackendShared()).toBe(false);
  logIn();
  expect(pulumiEnv()).toMatchObject({
    PULUMI_BACKEND_URL: "s3://login",
    PULUMI_CREDENTIALS_PATH: join(root, "home/.pulumi"),
  });
  write("Pulumi.yaml", "backend:\n  url: file://team?metadata=skip\n");
  expect(currentBackend()).toEqual({ url: `file://${root}/team?metadata=skip`, source: "backend.url" });
  vi.stubEnv("PULUMI_BACKEND_URL", "s3://variable");
  expect(currentBackend().url).toBe("s3://variable");
  expect(isBackendShared()).toBe(true);
});

it("ignores a login while the local backend has stacks", () => {
  logIn();
  write("Pulumi.yaml", "name: shop\n");
  write("backend/.pulumi/stacks/shop/removed.json.bak", "");
  expect(currentBackend().source).toBe("pulumi login");
  write("backend/.pulumi/stacks/shop/local.json", "");
  expect(currentBackend().source).toBe("default");
});

it("ignores what `drover env` exported, also for another project, but not what the user has set since", () => {
  const exported = { PULUMI_BACKEND_URL: "s3://other-project", PULUMI_CONFIG_PASSPHRASE_FILE: "/other/passphrase" };
  const enterShell = () => {
    for (const [name, value] of Object.entries(exported)) vi.stubEnv(name, value);
    vi.stubEnv("DROVER_EXPORTED", JSON.stringify(exported));
  };
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", undefined);
  write("Pulumi.yaml", "backend:\n  url: s3://team\n");
  enterShell();
  expect(pulumiEnv()).toMatchObject({ PULUMI_BACKEND_URL: "s3://team", PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile });
  enterShell();
  // As `drover test` does.
  vi.stubEnv("PULUMI_BACKEND_URL", localBackendUrl);
  expect(currentBackend().url).toBe(localBackendUrl);
});

it.each([
  [readFileSync("index.ts", "utf8"), true],
  ['new Cluster("shop", { ...fromConfig(), slaves: 5 })', false],
  ['new Cluster("a", fromConfig()); new Cluster("b", { slaves: 1 })', false],
  ['import "./cluster";', false],
])("recognizes a program that passes only the environment file (%#)", (program, expected) => {
  expect(passesOnlyConfig(program)).toBe(expected);
});

it("shows no password of a backend", () => {
  expect(displayUrl("postgres://ada:p@ss@db:5432/state?password=x")).toBe("postgres://ada@db:5432/state");
});

it("reads a lock's holder from Pulumi's error", () => {
  const error = "  s3://a/locks/1.json: created by ada@example.org@build-7 (pid 41) at 2030-01-01T00:00:00Z";
  expect(holdersIn(error)).toEqual([
    { username: "ada@example.org", hostname: "build-7", pid: 41, timestamp: "2030-01-01T00:00:00Z" },
  ]);
});

it("reveals nested secrets in a stack's outputs", () => {
  const secret = (value: unknown) => ({
    "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
    plaintext: JSON.stringify(value),
  });
  const outputs = { ssh: secret({ privateKey: secret("key") }), machines: [secret(1)] };
  const resources = [{ urn: "", type: "pulumi:pulumi:Stack", outputs }];
  expect(outputsIn({ deployment: { resources } })).toEqual({ ssh: { privateKey: "key" }, machines: [1] });
});

it("merges records: each side's changes apply, and the shared side wins a conflict", () => {
  const base = { deletedHere: "1", deletedThere: "1" };
  const local = { deletedThere: "1", addedHere: "1", pin: "mine" };
  const shared = { deletedHere: "1", addedThere: "1", pin: "first" };
  expect(mergeRecords(base, local, shared)).toEqual({ addedHere: "1", addedThere: "1", pin: "first" });
});
