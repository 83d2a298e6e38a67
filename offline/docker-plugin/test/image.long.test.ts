import { mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { docker, IMAGE, inspect, removeLeftovers, TEST_LABEL_OPTIONS } from "./docker";
import { type Created, type Inputs, TestPlugin } from "./plugin";
import { sleeper } from "./sleeper";

const IMAGE_TYPE = "docker:index/image:Image";
const CONTAINER = "docker:index/container:Container";
const NAME = "drover-test/built";

let plugin: TestPlugin;
let folder: string;

beforeAll(async () => {
  plugin = await TestPlugin.start();
});
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "drover-build-"));
});
afterEach(async () => {
  await docker("rmi", "-f", NAME).catch(() => {});
  await rm(folder, { recursive: true });
});
afterAll(() => plugin.stop());

const build = (name: string, inputs: Inputs): Promise<Created> =>
  plugin.create(IMAGE_TYPE, "i", { imageName: name, skipPush: true, buildOnPreview: false, ...inputs });

const dockerfile = (...lines: string[]) =>
  writeFile(join(folder, "Dockerfile"), [`FROM ${IMAGE}`, ...lines].join("\n"));

describe.each(["BuilderV1", "BuilderBuildKit"])("an image built by %s", (builderVersion) => {
  it("has the files of its context, its arguments and its target", async () => {
    const first = [`FROM ${IMAGE} AS first`, "ARG WORD", "COPY . /context", "RUN echo $WORD > /word"];
    await writeFile(join(folder, "Dockerfile"), [...first, "FROM first", "RUN false"].join("\n"));
    await writeFile(join(folder, ".dockerignore"), "*.log\n!keep.log\n");
    for (const name of ["a.txt", "b.log", "keep.log"]) await writeFile(join(folder, name), name);
    await symlink("a.txt", join(folder, "link"));
    const created = await build(NAME, {
      build: { context: folder, builderVersion, args: { WORD: "hello" }, target: "first", network: "host" },
    });
    expect(created.id).toBe(NAME);
    expect(created.outputs.repoDigest).toBe(await inspect(NAME, ".Id"));
    const output = await docker("run", "--rm", NAME, "sh", "-c", "cat /word; cd /context; ls -A; readlink link");
    expect(output.split("\n")).toEqual(["hello", ".dockerignore", "Dockerfile", "a.txt", "keep.log", "link", "a.txt"]);
  });

  it("fails with the tail of the build log", async () => {
    await dockerfile(`RUN echo ${builderVersion} says no; false`);
    const failing = build(NAME, { build: { context: folder, builderVersion } });
    await expect(failing).rejects.toThrow(new RegExp(`cannot build image ${NAME}.*${builderVersion} says no`, "s"));
  });
});

describe("an image", () => {
  it("is rebuilt when a file of its context changes, and not when an ignored one does", async () => {
    await dockerfile("COPY . /context");
    await writeFile(join(folder, ".dockerignore"), "ignored");
    const inputs = { imageName: NAME, skipPush: true, build: { context: folder } };
    const created = await plugin.create(IMAGE_TYPE, "i", inputs);
    await writeFile(join(folder, "ignored"), "x");
    expect((await plugin.diff(created, inputs)).updates).toEqual([]);
    await writeFile(join(folder, "file"), "x");
    expect(await plugin.diff(created, inputs)).toMatchObject({ updates: ["contextDigest"], replaces: [] });
    const updated = await plugin.update(created, inputs);
    expect(updated.outputs.repoDigest).not.toBe(created.outputs.repoDigest);
  });

  it("reads as deleted after a manual removal, and is rebuilt when its name refers to another image", async () => {
    await dockerfile("RUN touch /one");
    const inputs = { imageName: NAME, skipPush: true, build: { context: folder } };
    const created = await plugin.create(IMAGE_TYPE, "i", inputs);
    expect((await plugin.read(created))?.inputs).toEqual(created.inputs);
    await docker("tag", IMAGE, NAME);
    expect((await plugin.diff((await plugin.read(created)) as Created, inputs)).updates).toEqual(["contextDigest"]);
    await docker("rmi", NAME);
    expect(await plugin.read(created)).toBeUndefined();
  });

  it("reports a missing Dockerfile before building", async () => {
    await expect(build(NAME, { build: { context: folder } })).rejects.toThrow(
      `cannot read the Dockerfile ${folder}/Dockerfile`,
    );
  });
});

describe("with a registry", () => {
  let registry: string;
  let name: string;

  beforeAll(async () => {
    await docker(
      "build",
      "-q",
      "--network",
      "host",
      "-t",
      "drover-test/docker-plugin-registry",
      join(__dirname, "registry"),
    );
    registry = await docker(
      "run",
      "-d",
      ...TEST_LABEL_OPTIONS,
      "-p",
      "127.0.0.1::5000",
      "drover-test/docker-plugin-registry",
    );
    const address = await docker("port", registry, "5000/tcp");
    name = `${address}/built:v1`;
    await vi.waitUntil(
      () =>
        fetch(`http://${address}/v2/`, { signal: AbortSignal.timeout(2_000) }).then(
          (response) => response.ok,
          () => false,
        ),
      { timeout: 60_000 },
    );
  }, 300_000);
  afterAll(async () => {
    await docker("rmi", "-f", name).catch(() => {});
    await removeLeftovers();
  });

  it("an image is pushed, and pulled by a container that needs it", async () => {
    await dockerfile("LABEL a=b");
    const pushed = await build(name, { skipPush: false, build: { context: folder } });
    expect(pushed.outputs.repoDigest).toMatch(/\/built@sha256:[0-9a-f]{64}$/);
    await docker("rmi", "-f", name, String(pushed.outputs.repoDigest));
    const puller = await plugin.create(CONTAINER, "c", sleeper({ image: name }));
    expect(await inspect(puller.id, ".Config.Labels.a")).toBe("b");
    await plugin.delete(puller);
  }, 120_000);
});

it("an unreachable registry fails with advice", async () => {
  const name = "127.0.0.1:1/built:v1";
  await dockerfile("LABEL a=b");
  await expect(build(name, { skipPush: false, build: { context: folder } })).rejects.toThrow(
    /cannot be pushed.*skipPush: true/s,
  );
  await docker("rmi", "-f", name);
  await expect(plugin.create(CONTAINER, "c", sleeper({ image: name }))).rejects.toThrow(
    /is not on .* and cannot be pulled.*build or load it/s,
  );
});
