import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { bootstrapDebian } from "../../offline/debian";
import { pushImage } from "../../operations/registry/push-image";
import { removeTestRegistry, startTestRegistry, type TestRegistry } from "../../services/registry/test/test-registry";
import { exec } from "../host/exec";
import { buildHost } from "../steps/build-host";
import { baseImage, baseImagesOf, importBaseImage } from "./base-image";
import { buildImages } from "./build";
import { buildFolder, withBuildContext } from "./build-folder";
import { allImages, catalogue } from "./catalogue";
import { referencesOf } from "./references";
import { ensureStore, type StoredImage, storeName } from "./store";

// Drover's own code runs against a current Docker engine in a container, through a `docker` on PATH that forwards to it.
// DROVER_TEST_IMAGES=haproxy,edge builds only those images. DROVER_TEST_DOCKER_SUITE=trixie takes the engine from another
// Debian suite than sid.

const selected = process.env.DROVER_TEST_IMAGES?.split(",");
const specs = allImages().filter(({ name }) => selected?.includes(name) ?? true);
const suite = process.env.DROVER_TEST_DOCKER_SUITE ?? "sid";
const machineSpec = catalogue.filter(({ name }) => name === "machine");
const engine = `drover-test-engine-${process.pid}`;
const minuteMs = 60_000;
const quietly = () => {};

/** The engine's container has it at the same path, so that it can read build contexts. */
const shared = mkdtempSync(join(tmpdir(), "drover-engine-"));
const hostProgram = execFileSync("sh", ["-c", "command -v docker"], { encoding: "utf8" }).trim();
const onHost = async (...args: string[]) => (await exec(hostProgram, args, { timeoutMs: 10 * minuteMs })).trim();

let registry: TestRegistry | undefined;

async function startEngine(): Promise<void> {
  const image = `drover-test/current-engine:${suite}`;
  await onHost(
    "build",
    "--quiet",
    "--network=host",
    `--build-arg=SUITE=${suite}`,
    "--tag",
    image,
    join(__dirname, "test", "engine"),
  );
  const isVersion1 = (await onHost("info", "--format", "{{.CgroupVersion}}")) === "1";
  await onHost(
    ...["run", "--detach", "--name", engine, "--label=drover.test=images", "--tmpfs=/run:exec"],
    ...["SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE"].map((name) => `--cap-add=${name}`),
    ...["--security-opt=seccomp=unconfined", "--security-opt=apparmor=unconfined"],
    ...(isVersion1 ? ["--cgroupns=host", "--volume=/sys/fs/cgroup:/sys/fs/cgroup"] : []),
    ...["--volume=/var/lib/docker", "--volume=/var/lib/containerd", `--volume=${shared}:${shared}`, image],
  );
  await waitFor("the engine", () => onHost("exec", engine, "docker", "info").catch(() => ""), 2 * minuteMs);
}

function useEngine(): void {
  const variables = ["DOCKER_BUILDKIT", "BUILDX_BUILDER", "BUILDX_NO_DEFAULT_ATTESTATIONS"].map((name) => `-e ${name}`);
  const forward = `#!/bin/sh\nexec ${hostProgram} exec -i ${variables.join(" ")} ${engine} docker "$@"\n`;
  mkdirSync(join(shared, "bin"));
  writeFileSync(join(shared, "bin", "docker"), forward, { mode: 0o755 });
  vi.stubEnv("PATH", `${join(shared, "bin")}:${process.env.PATH}`);
  vi.stubEnv("TMPDIR", shared);
}

/** The fallback base images need no registry, and lack everything that the official ones lack. */
async function createBaseImages(): Promise<void> {
  const used = specs.flatMap(({ folder }) => baseImagesOf(readFileSync(join(folder, "Dockerfile"), "utf8")));
  for (const image of new Set([baseImage, ...used])) {
    const archive = join(shared, "base.tar");
    await bootstrapDebian(buildHost(quietly), image.replace(/^debian:|-slim$/g, ""), archive);
    await importBaseImage(archive, image);
    rmSync(archive);
  }
}

beforeAll(async () => {
  expect(specs.map(({ name }) => name)).toEqual(expect.arrayContaining(selected ?? ["machine", "mesos"]));
  registry = await startTestRegistry("images");
  await startEngine();
  if (!specs.some(({ name }) => name === "machine")) {
    const { machine = "" } = await buildImages(machineSpec, quietly);
    const copy = `docker save ${machine} | docker exec -i ${engine} docker load`;
    await exec("sh", ["-c", copy], { timeoutMs: 10 * minuteMs });
  }
  useEngine();
  await createBaseImages();
}, 30 * minuteMs);

afterAll(async () => {
  vi.unstubAllEnvs();
  await onHost("rm", "--force", "--volumes", engine);
  await removeTestRegistry(registry);
  rmSync(shared, { recursive: true, force: true });
}, 10 * minuteMs);

it("the engine has the containerd image store, and the base is like the official one", async () => {
  const [version = "", store] = (await docker("info", "--format", "{{.ServerVersion}}\n{{.DriverStatus}}")).split("\n");
  expect(Number.parseInt(version, 10)).toBeGreaterThanOrEqual(suite === "sid" ? 28 : 26);
  expect(store).toContain("io.containerd.snapshotter");
  const script = "policy-rc.d; echo $?; dpkg -s ca-certificates >/dev/null 2>&1 || echo none";
  expect(await docker("run", "--rm", "--network=none", baseImage, "sh", "-c", script)).toBe("101\nnone");
});

it("builds every image with BuildKit", { timeout: 90 * minuteMs }, async () => {
  const references = await buildImages(specs, quietly);
  for (const reference of Object.values(references)) {
    expect(await docker("history", "--format", "{{.Comment}}", reference), reference).toContain("buildkit");
  }
});

it("fills the image store, and derives the next store from it", { timeout: 20 * minuteMs }, async () => {
  const { machine = "", ...references } = await referencesOf([...machineSpec, ...specs]);
  const images = catalogue
    .filter(({ name, stored }) => stored && references[name])
    .map(({ name, tag }): StoredImage => ({ reference: references[name] ?? "", tag }));
  expect(images.length).toBeGreaterThan(1);
  for (const stored of [images, images.slice(1)]) {
    await ensureStore(machine, stored, quietly);
    const mounted = ["run", "--rm", "--network=none", `--volume=${storeName(stored)}:/store`, machine];
    const listing = await docker(...mounted, "cat", "/store/image/overlay2/repositories.json");
    const { Repositories } = JSON.parse(listing) as { Repositories: Record<string, object> };
    const names = stored.flatMap(({ reference, tag }) => (tag ? [reference, tag] : [reference]));
    expect(Object.values(Repositories).flatMap(Object.keys).sort()).toEqual(names.sort());
  }
});

it("pushes from the engine, which cannot reach the host's loopback interface", async () => {
  const image = "drover-test/from-engine:1";
  await withBuildContext(async (context) => {
    writeFileSync(join(context, "Dockerfile"), `FROM ${baseImage}\nRUN echo built >/mark\n`);
    await buildFolder(context, image, { timeoutMs: 2 * minuteMs });
  });
  const target = { registry: `127.0.0.1:${registry?.writingPort}`, username: "admin", password: "secret" };

  const pushed = `${target.registry}/${await pushImage(image, target, quietly)}`;

  const auths = { [target.registry]: { auth: btoa("admin:secret") } };
  writeFileSync(join(shared, "config.json"), JSON.stringify({ auths }));
  await onHost("--config", shared, "pull", pushed);
  onTestFinished(async () => void (await onHost("rmi", pushed)));
  expect(await onHost("run", "--rm", "--network=none", pushed, "cat", "/mark")).toBe("built");

  execFileSync("tar", ["-cf", join(shared, "arm.tar"), "-C", shared, "config.json"]);
  await docker("import", "--platform=linux/arm64", join(shared, "arm.tar"), "drover-test/arm");
  await expect(pushImage("drover-test/arm", target, quietly)).rejects.toThrow("the slaves run linux/amd64");
});
