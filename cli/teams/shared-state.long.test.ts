import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { keyFile, knownHosts } from "../../components/machines/ssh-options";
import { runningOutputs } from "../cluster/outputs";
import { backendDir, root, stateDir } from "../host/paths";
import { main } from "../main";
import { currentBackend, localBackendUrl, projectFile } from "../pulumi/backend";
import { withBackendLock } from "../pulumi/backend-lock";
import { createEmptyStack, exportState, importState, tryExportState } from "../pulumi/deployment";
import * as fileBackend from "../pulumi/file-backend";
import { createStack, loadStack } from "../pulumi/load-stack";
import { withStackLock } from "../pulumi/lock";
import { forgetReplacement, machineToReplace, requestReplacement } from "../pulumi/replacement";
import { deleteRecords } from "../pulumi/shared-records";
import { listStacks, pulumi } from "../pulumi/stack";
import { initStack } from "../test/init-stack";
import { backends, type TestBackend } from "./test/backends";

// The real Pulumi CLI and real servers, in a project of its own. The tests build on each other.
vi.mock("../host/paths", async (original) => {
  const root = (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/drover-team-`);
  const stateDir = `${root}/.drover`;
  const folders = { root, stateDir, backendDir: `${stateDir}/backend`, pulumiHome: `${stateDir}/pulumi` };
  return { ...(await original<object>()), ...folders };
});
vi.mock("../setup");

const stack = "prod";
const hostKeys = join(root, knownHosts(stack));
const pin = "ops100.aaa ssh-ed25519 AAAA\n";
const urn = (type: string, name: string) => `urn:pulumi:${stack}::drover::${type}::${name}`;
const ssh = {
  "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
  plaintext: '{"privateKey":"SECRET"}',
};
const machine = "docker:index/container:Container";
const resources = [
  { urn: urn("pulumi:pulumi:Stack", `drover-${stack}`), type: "pulumi:pulumi:Stack", outputs: { ssh } },
  { urn: urn(machine, "ops100"), type: machine, outputs: { instance: "aaa" } },
];

let printed: string;

function write(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

async function drover(...args: string[]): Promise<unknown> {
  printed = "";
  await main(args);
  const code = process.exitCode ?? 0;
  process.exitCode = undefined;
  return code;
}

/** Leaves only what a colleague gets from git. */
const freshCheckout = () => rmSync(stateDir, { recursive: true });

describe.each(Object.entries(backends))("with the backend %s", (scheme, start) => {
  let backend: TestBackend;

  beforeAll(async () => {
    backend = await start();
    const variables = { ...backend.variables, PULUMI_CONFIG_PASSPHRASE: "team" };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    vi.stubEnv("PULUMI_BACKEND_URL", localBackendUrl);
    write(join(root, "Pulumi.yaml"), "# ours\nname: drover\nruntime: nodejs\nstackConfigDir: stacks\n");
    write(join(root, "stacks", `Pulumi.${stack}.yaml`), "config:\n  drover:cloud: docker\n");
    write(hostKeys, pin);
    mkdirSync(backendDir);
    await initStack(stack);
    const empty = await exportState(stack);
    await importState(stack, { ...empty, deployment: { ...empty.deployment, resources } });
  }, 900_000);
  beforeEach(() => {
    for (const stream of [process.stdout, process.stderr]) {
      vi.spyOn(stream, "write").mockImplementation((text) => {
        printed += text;
        return true;
      });
    }
    return () => vi.restoreAllMocks();
  });
  afterAll(async () => {
    await backend?.stop();
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });

  it("`state move` changes nothing when the target has a different stack of that name", async () => {
    const taken = backend.url("taken");
    await createEmptyStack(stack, taken);
    const manifest = { time: new Date().toISOString() };
    await importState(stack, { version: 3, deployment: { manifest, resources: resources.slice(1) } }, taken);
    expect(await drover("state", "move", taken, "--yes")).toBe(1);
    expect(printed).toContain("already has a different stack prod");
    expect(currentBackend().url).toBe(localBackendUrl);
  });

  it("`state move` rejects the same backend under another URL", async () => {
    symlinkSync(backendDir, join(root, "link"));
    expect(await drover("state", "move", "file://link", "--yes")).toBe(1);
    expect(printed).toContain("is the same backend under another URL");
    expect((await listStacks()).map(({ name }) => name)).toEqual([stack]);
  });

  it("`state move` moves the stack, keeps an encrypted copy and sets backend.url", async () => {
    expect(await drover("state", "move", backend.url("team"), "--yes"), printed).toBe(0);
    expect(readFileSync(join(root, "Pulumi.yaml"), "utf8")).toMatch(
      new RegExp(`^# ours\n.*^backend:\n {2}url: "?${scheme}:`, "ms"),
    );
    expect(await tryExportState(stack, { backend: localBackendUrl })).toBeUndefined();
    expect(readdirSync(join(root, "stacks"))).toEqual(["Pulumi.prod.yaml"]);
    const stored = JSON.stringify(await exportState(stack, { encrypted: true }));
    for (const text of [stored, readFileSync(join(stateDir, "moved", "prod.json"), "utf8")]) {
      expect(text).toContain("ciphertext");
      expect(text).not.toContain("SECRET");
    }
    await drover("state", "--json");
    expect(JSON.parse(printed)).toMatchObject({ source: "backend.url", stacks: [{ name: stack, resources: 2 }] });
  });

  it("another project with the same backend and passphrase cannot use the stack", async () => {
    const ours = readFileSync(projectFile, "utf8");
    onTestFinished(() => writeFileSync(projectFile, ours));
    writeFileSync(projectFile, ours.replace(/^droverProjectId.*$/m, ""));
    expect(await drover("down", stack, "--yes")).toBe(1);
    expect(printed).toContain("belongs to another project");
    await expect(runningOutputs(stack)).rejects.toThrow("belongs to another project");
  });

  it("a fresh checkout gets the outputs and the pinned host keys", async () => {
    freshCheckout();
    expect((await runningOutputs(stack)).ssh.privateKey).toBe("SECRET");
    expect(readFileSync(hostKeys, "utf8")).toBe(pin);
  });

  it("another checkout sees an unfinished replacement until it is finished", async () => {
    await withStackLock(stack, async () => requestReplacement(stack, { hostname: "ops100", instance: "aaa" }));
    freshCheckout();
    const state = (await loadStack(stack)) ?? {};
    expect(machineToReplace(stack, state)?.urn).toBe(urn(machine, "ops100"));
    expect(readFileSync(join(root, keyFile(stack)), "utf8")).toBe("SECRET");
    await withStackLock(stack, async () => forgetReplacement(stack));
    freshCheckout();
    await loadStack(stack);
    expect(machineToReplace(stack, state)).toBeUndefined();
  });

  it("a wrong passphrase is explained", async () => {
    const wrong = pulumi(["stack", "export", "--show-secrets", "-s", stack], {
      env: { PULUMI_CONFIG_PASSPHRASE: "x" },
    });
    await expect(wrong).rejects.toThrow("Set PULUMI_CONFIG_PASSPHRASE to it");
  });

  it("`unlock` names the holder, and removes the lock only with consent and if the holder is not running here", async () => {
    await withBackendLock(stack, async () => {
      expect(await drover("unlock", stack, "--yes")).toBe(1);
      expect(printed).toMatch(
        new RegExp(`prod is locked by process \\d+ of \\S+ on ${hostname()}, since .*still running`, "s"),
      );
      // As if the update ran on another host.
      vi.spyOn(fileBackend, "isHolderRunning").mockReturnValue(undefined);
      expect(await drover("unlock", stack)).toBe(2);
      expect(await drover("unlock", stack, "--yes"), printed).toBe(0);
      expect(printed).toContain("Removed the lock");
      await drover("unlock", stack);
      expect(printed).toBe("prod is not locked.\n");
    });
  });

  it("deleting a cluster's records removes the companion stack", async () => {
    await deleteRecords(stack);
    expect((await listStacks()).map(({ name }) => name)).toEqual([stack]);
    expect(existsSync(hostKeys)).toBe(false);
  });

  it("a stack that is created under a login stays reachable after another login", async () => {
    const logIn = (url: string) => write(join(root, "login", "credentials.json"), JSON.stringify({ current: url }));
    vi.stubEnv("PULUMI_CREDENTIALS_PATH", join(root, "login"));
    write(projectFile, "name: drover\nruntime: nodejs\nstackConfigDir: stacks\n");
    logIn(backend.url("login"));
    await createStack(stack);
    logIn(backend.url("other"));
    expect(currentBackend()).toEqual({ url: backend.url("login"), source: "backend.url" });
  });
});
