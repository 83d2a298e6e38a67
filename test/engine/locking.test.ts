import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { addDown } from "../../cli/commands/down";
import { up } from "../../cli/commands/up";
import { backendDir, packageRoot, root, stateDir } from "../../cli/host/paths";
import { exportState } from "../../cli/pulumi/deployment";
import { backendUrl } from "../../cli/pulumi/pulumi-env";
import { stackExists } from "../../cli/pulumi/stack";
import { nameOf, resourcesIn } from "../../cli/pulumi/state";
import { runUpdate } from "../../cli/pulumi/update";
import { initStack } from "../../cli/test/init-stack";
import { serveBucket } from "./support/s3-mock";

// The commands run with the real Pulumi CLI in an empty project. Docker, the set-up and the update itself are mocks.
vi.mock("../../cli/host/paths", async (original) => {
  const root = (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/drover-locking-`);
  const stateDir = `${root}/.drover`;
  const folders = { root, stateDir, backendDir: `${stateDir}/backend`, pulumiHome: `${stateDir}/pulumi` };
  return { ...(await original<object>()), ...folders };
});
vi.mock("../../cli/host/preflight", async (original) => ({
  ...(await original<object>()),
  checkFreeDisk() {},
  checkPorts() {},
}));
vi.mock("../../cli/setup");
vi.mock("../../cli/pulumi/update");

const stack = "shared";
const removals = join(root, "removals");
const urn = (type: string, name: string) => `urn:pulumi:${stack}::drover::${type}::${name}`;
const container = "docker:index/container:Container";
const provider = urn("pulumi:providers:docker", "default");
const recorded = [
  { urn: urn("pulumi:pulumi:Stack", `drover-${stack}`), type: "pulumi:pulumi:Stack", outputs: { slaves: 2 } },
  { urn: provider, type: "pulumi:providers:docker", custom: true, id: "1" },
  { urn: urn(container, "ops100"), type: container, custom: true, id: "known", provider: `${provider}::1` },
];
const creating = { type: "creating", resource: { urn: urn(container, "slave-002"), type: container, custom: true } };

mkdirSync(join(root, "stacks"));
mkdirSync(join(root, "bin"));
writeFileSync(join(root, "Pulumi.yaml"), "name: drover\nruntime: nodejs\nstackConfigDir: stacks\n");
const environmentFile = join(root, "stacks", `Pulumi.${stack}.yaml`);
// It has one recorded container and one that is not recorded yet, and logs how many locks exist at each removal.
writeFileSync(
  join(root, "bin", "docker"),
  `#!/bin/sh
[ -z "$NO_ENGINE" ] || exit 1
case $1 in
  ps) printf '%s\\t%s\\t${stack}\\t${stateDir}\\n' known ops100 unknown slave-002 ;;
  rm) echo "$4 with $(ls "$LOCKS" | grep -c 'json$') lock" >>'${removals}' ;;
esac
`,
  { mode: 0o755 },
);
vi.stubEnv("PATH", `${join(root, "bin")}:${process.env.PATH}`);
vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "locking test");
vi.stubEnv("AWS_ACCESS_KEY_ID", "test");
vi.stubEnv("AWS_SECRET_ACCESS_KEY", "test");
vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");

const bucket = await serveBucket(join(root, "bucket"));
afterAll(() => {
  bucket.close();
  rmSync(root, { recursive: true });
});

async function down(): Promise<void> {
  const drover = new Command();
  addDown(drover);
  await drover.parseAsync(["down", stack, "--yes"], { from: "user" });
  process.exitCode = 0;
}

const removed = () => (existsSync(removals) ? readFileSync(removals, "utf8").trim().split("\n") : []);

describe.each([
  { backend: "the checkout's backend", url: backendUrl, folder: backendDir, isFile: true },
  { backend: "another file backend", url: "file://team", folder: join(root, "team"), isFile: true },
  { backend: "S3", url: bucket.url, folder: join(root, "bucket"), isFile: false },
])("with $backend", ({ url, folder, isFile }) => {
  const locks = join(folder, ".pulumi", "locks", "organization", "drover", stack);
  const lock = (hostname: string, pid: number) =>
    writeFileSync(
      join(locks, "other.json"),
      JSON.stringify({ pid, username: "ann", hostname, timestamp: "2030-01-01T00:00:00Z" }),
    );

  beforeAll(async () => {
    vi.stubEnv("PULUMI_BACKEND_URL", url);
    vi.stubEnv("LOCKS", locks);
    mkdirSync(folder, { recursive: true });
    writeFileSync(environmentFile, "config:\n  drover:cloud: docker\n");
    await initStack(stack);
    mkdirSync(locks, { recursive: true });
  });
  beforeEach(() => {
    for (const file of [removals, join(locks, "other.json")]) rmSync(file, { force: true });
    vi.mocked(runUpdate).mockReset().mockResolvedValue(1);
    // `pulumi stack import` would drop the pending operation.
    const file = join(folder, ".pulumi", "stacks", "drover", `${stack}.json`);
    const state = JSON.parse(readFileSync(file, "utf8"));
    state.checkpoint.latest = { ...state.checkpoint.latest, resources: recorded, pending_operations: [creating] };
    writeFileSync(file, JSON.stringify(state));
  });

  it("up and down remove nothing while another operator's update holds the lock", async () => {
    lock("another-host", 7);
    await expect(up(stack, { check: false })).rejects.toThrow(/another-host.*drover unlock/s);
    await expect(down()).rejects.toThrow(/another-host.*drover unlock/s);
    expect(removed()).toEqual([]);
    expect(readdirSync(locks)).toEqual(["other.json"]);
    expect((await exportState(stack)).deployment?.pending_operations).toHaveLength(1);
    expect(runUpdate).not.toHaveBeenCalled();
  });

  it("up cleans up after a killed update while it holds the lock, and keeps the rest of the state", async () => {
    if (isFile) lock(hostname(), spawnSync("true").pid);
    await up(stack, { check: false });
    expect(removed()).toEqual(["unknown with 1 lock"]);
    expect(readdirSync(locks)).toEqual([]);
    const state = await exportState(stack);
    expect(state.deployment?.pending_operations).toBeUndefined();
    expect(resourcesIn(state).map(nameOf)).toEqual(recorded.map(nameOf));
    expect(resourcesIn(state)[0]?.outputs).toEqual({ slaves: 2 });
    expect(runUpdate).toHaveBeenCalledOnce();
  });
});

it("destroys a cluster on a cloud without a Docker engine", async () => {
  mkdirSync(join(root, "cloud"));
  vi.stubEnv("PULUMI_BACKEND_URL", "file://cloud");
  vi.stubEnv("NO_ENGINE", "true");
  writeFileSync(environmentFile, readFileSync(join(packageRoot, "stacks", "Pulumi.azure.yaml")));
  await initStack(stack);
  vi.mocked(runUpdate).mockReset().mockResolvedValue(0);
  await down();
  expect(await stackExists(stack)).toBe(false);
});
