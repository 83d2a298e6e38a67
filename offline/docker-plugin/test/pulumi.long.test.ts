import { execFile, spawn } from "node:child_process";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { buildPlugin } from "../../../cli/steps/docker-plugin";
import { docker, IMAGE, inspect, removeLeftovers, TEST_LABELS } from "./docker";

const run = promisify(execFile);

/** Each Pulumi run starts its language host and two plugins. */
const RUN_TIMEOUT_MS = 90_000;

const CONTAINER = `drover-test-cli-${process.pid}`;

let folder: string;
let env: NodeJS.ProcessEnv;

/** Runs the real Pulumi CLI in the test's project. Set-up puts it on PATH. */
async function pulumi(...args: string[]): Promise<string> {
  try {
    const { stdout } = await run("pulumi", [...args, "--non-interactive"], {
      cwd: join(folder, "project"),
      env,
      maxBuffer: 16 * 1024 * 1024,
    });
    return stdout;
  } catch (error) {
    const { code, stdout, stderr } = error as { code?: string; stdout?: string; stderr?: string };
    if (code === "ENOENT") throw new Error("`pulumi` is not on PATH: run `drover setup`");
    throw new Error(`${stdout}\n${stderr}`);
  }
}

/** Writes the test's program. `container` is source code for additional container inputs. */
function program(container: string): Promise<void> {
  const source = `
    const pulumi = require("@pulumi/pulumi");
    const docker = require("@pulumi/docker");
    const labels = ${JSON.stringify(TEST_LABELS)};
    const network = new docker.Network("network", { labels });
    const volume = new docker.Volume("volume", { labels });
    const first = new docker.Container("first", {
      image: "${IMAGE}", name: "${CONTAINER}", command: ["sleep", "infinity"], labels,
      envs: [pulumi.interpolate\`PASSWORD=\${pulumi.secret("hush")}\`, "PLAIN=1"],
      networksAdvanced: [{ name: network.name, aliases: ["first"] }],
      volumes: [{ volumeName: volume.name, containerPath: "/data" }],
      ${container}
    }, { replaceOnChanges: ["healthcheck"], deleteBeforeReplace: true });
    // As with a machine, this engine's address is unknown until the first container exists.
    const host = first.id.apply(() => "unix:///var/run/docker.sock");
    const provider = new docker.Provider("inner", { host, sshOpts: ["-v"] });
    const second = new docker.Container("second", { image: "${IMAGE}", command: ["sleep", "infinity"], labels }, { provider });
    exports.first = first.id;
    exports.second = second.name;`;
  return writeFile(join(folder, "project", "index.js"), source);
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "drover-pulumi-"));
  for (const name of ["project", "home", "state"]) await mkdir(join(folder, name));
  await buildPlugin(join(folder, "bin"));
  await writeFile(
    join(folder, "project", "Pulumi.yaml"),
    "name: plugin-test\nruntime:\n  name: nodejs\n  options: { typescript: false }\n",
  );
  await writeFile(join(folder, "project", "package.json"), '{ "main": "index.js" }');
  const modules = dirname(dirname(dirname(require.resolve("@pulumi/pulumi/package.json"))));
  await symlink(modules, join(folder, "project", "node_modules"));
  env = {
    ...process.env,
    PATH: [join(folder, "bin"), process.env.PATH, join(modules, "@pulumi/pulumi")].join(delimiter),
    PULUMI_HOME: join(folder, "home"),
    PULUMI_BACKEND_URL: `file://${join(folder, "state")}`,
    PULUMI_CONFIG_PASSPHRASE: "test",
    PULUMI_SKIP_UPDATE_CHECK: "1",
  };
  await program("");
  await pulumi("stack", "init", "test");
}, RUN_TIMEOUT_MS);

afterAll(async () => {
  await removeLeftovers();
  await rm(folder, { recursive: true, force: true });
});

const up = (...args: string[]) => pulumi("up", "--yes", "--skip-preview", "--suppress-outputs", ...args);
const containerId = () => pulumi("stack", "output", "first").then((id) => id.trim());

describe("with the real Pulumi CLI, in this order", { timeout: RUN_TIMEOUT_MS }, () => {
  it("a preview works while a provider's host is not known", async () => {
    const preview = await pulumi("preview");
    expect(preview).toContain("+ 6 to create");
    expect(preview).toContain("pulumi-resource-docker");
  });

  it("an update creates everything, and the next one changes nothing", async () => {
    expect(await up()).toContain("6 created");
    expect(await inspect(CONTAINER, ".State.Running")).toBe(true);
    expect(await inspect(CONTAINER, ".Config.Env")).toContain("PASSWORD=hush");
    expect(await up()).toContain("6 unchanged");
  });

  it("a secret is encrypted in the state", async () => {
    const state = await pulumi("stack", "export");
    expect(state).toContain("PLAIN=1");
    expect(state).not.toContain("hush");
  });

  it("an update with --refresh recreates a manually removed container", async () => {
    const before = await containerId();
    await docker("rm", "-f", CONTAINER);
    expect(await up("--refresh")).toMatch(/\+ 1 created/);
    expect(await containerId()).not.toBe(before);
  });

  it("memory changes in place; an unhealthy container is kept, and the next update completes it", async () => {
    const before = await containerId();
    await program("memory: 64, memorySwap: -1,");
    expect(await up()).toMatch(/~ 1 updated/);
    expect(await containerId()).toBe(before);
    const healthcheck = '{ tests: ["CMD", "test", "-e", "/ready"], interval: "200ms" }';
    await program(`memory: 64, memorySwap: -1, healthcheck: ${healthcheck}, wait: true, waitTimeout: 1,`);
    await expect(up()).rejects.toThrow(/not healthy after 1 s/);
    const unhealthy = await inspect<string>(CONTAINER, ".Id");
    await docker("exec", CONTAINER, "touch", "/ready");
    await up();
    expect(await containerId()).toBe(unhealthy);
  });

  it("a misspelt input fails the preview with a suggestion", async () => {
    await program("ports: [{ internl: 80 }],");
    await expect(pulumi("preview")).rejects.toThrow(/internl.*did you mean "internal"/);
  });

  it("a destroy leaves nothing behind", async () => {
    await pulumi("destroy", "--yes", "--skip-preview");
    for (const kind of [
      ["ps", "-aq"],
      ["network", "ls", "-q"],
      ["volume", "ls", "-q"],
    ]) {
      expect(await docker(...kind, "--filter", `label=${TEST_LABELS[1]?.label}=${TEST_LABELS[1]?.value}`)).toBe("");
    }
  });
});

it("the plugin prints its port on start-up", async () => {
  const child = spawn(join(folder, "bin", "pulumi-resource-docker"), ["127.0.0.1:1"]);
  const port = await new Promise<string>((resolve, reject) => {
    child.stdout.once("data", (chunk: Buffer) => resolve(chunk.toString()));
    child.once("error", reject);
  });
  child.kill();
  expect(port).toMatch(/^\d+\n$/);
});

it("the plugin exits when the engine that started it was killed", async () => {
  const plugin = join(folder, "bin", "pulumi-resource-docker");
  const parent = spawn("sh", ["-c", `'${plugin}' 127.0.0.1:1 & echo $!; wait`]);
  let printed = "";
  parent.stdout.on("data", (chunk) => {
    printed += chunk;
  });
  await vi.waitUntil(() => /^\d+\n\d+\n$/.test(printed), { timeout: 60_000 });
  const pid = Number(printed.split("\n")[0]);
  parent.kill("SIGKILL");
  const hasExited = () => {
    try {
      return !process.kill(pid, 0);
    } catch {
      return true;
    }
  };
  await vi.waitUntil(hasExited, { timeout: 60_000 });
});
