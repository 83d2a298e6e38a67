import { existsSync, readFileSync, rmSync } from "node:fs";
import { chmod } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, it, vi } from "vitest";
import { pulumiVersion } from "../host/versions";
import { runCommand } from "../test/run-command";
import { addUp } from "./up";

const project = await vi.hoisted(async () => (await import("../test/temporary-project")).useTemporaryProject());

// The host has Linux's default inotify limit, and a file system that ignores changes of modes. Docker's disk is full, so
// `up` stops before the images.
vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  const limit = "/proc/sys/fs/inotify/max_user_instances";
  return {
    ...fs,
    readFileSync: (path: string, encoding: "utf8") => (path === limit ? "128\n" : fs.readFileSync(path, encoding)),
    existsSync: (path: string) => [limit, "/dev/loop-control", "/dev/fuse"].includes(path) || fs.existsSync(path),
    statfsSync: (path: string) => ({ bavail: path.endsWith("/docker") ? 0 : 100, bsize: 1e9 }),
    chmodSync() {},
  };
});
// Set-up would spend seconds on compiling the provider, which never runs here.
vi.mock("../steps/plugins", () => ({ plugins: { check: async () => true } }));

const engine = { Architecture: "x86_64", DockerRootDir: join(project.folder, "docker"), Name: hostname() };
project.write("docker/engine-id", "");
project.mockCommand(
  "docker",
  `case $1 in
  info) echo '${JSON.stringify(engine)}' ;;
  context) echo "default $DOCKER_HOST" ;;
  port) printf '80/tcp -> 127.0.0.1:8080\\n443/tcp -> 127.0.0.1:8443\\n' ;;
esac`,
);
project.mockCommand("sudo", 'echo "$*" >>"$PROJECT/as-root"');
project.mockCommand(
  "pulumi",
  `[ "$1" = version ] && echo v${pulumiVersion} || { echo "no stack named local"; exit 1; }`,
);
for (const name of ["pulumi-language-nodejs", "ssh", "curl", "openssl", "tar"]) project.mockCommand(name, "exit 1");
vi.stubEnv("PULUMI_BACKEND_URL", undefined);
vi.spyOn(process, "getuid").mockReturnValue(1000);

const asRoot = join(project.folder, "as-root");
const environment = "config:\n  drover:cloud: docker\n  drover:frontDoor: { httpPort: 8080, httpsPort: 8443 }\n";
const up = () => runCommand(addUp, "local", "--no-check");

beforeEach(() => {
  project.write("stacks/Pulumi.local.yaml", environment);
  for (const file of [asRoot, join(project.folder, ".drover/passphrase")]) rmSync(file, { force: true });
});

it("raises the host's inotify limit before it creates machines on Docker", async () => {
  expect(await up()).toMatchObject({ code: 1, stderr: expect.stringContaining(`are free in ${engine.DockerRootDir}`) });
  expect(readFileSync(asRoot, "utf8")).toContain("512 /proc/sys/fs/inotify/max_user_instances");
});

it("rejects a file system that cannot keep a key private", async () => {
  project.write(".drover/passphrase", "secret");
  await chmod(join(project.folder, ".drover/passphrase"), 0o777);
  expect(await up()).toMatchObject({ code: 1, stderr: expect.stringContaining("Under WSL2, move the project") });
});

it("rejects an app that Marathon would reject, before it changes the host", async () => {
  project.write("app.json", { id: "web", args: [] });
  project.write("stacks/Pulumi.local.yaml", `${environment}  drover:apps: { web: { definition: app.json } }\n`);
  expect(await up()).toMatchObject({ code: 1, stderr: expect.stringContaining("/args: must not be empty") });
  expect(existsSync(asRoot)).toBe(false);
});
