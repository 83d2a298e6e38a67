import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { type MockEngine, mockDocker } from "../host/test/other-hosts";

/** @param onBuild what the mock does for `docker build`, with the build context as $context */
async function project(onBuild: string, engine: MockEngine = {}) {
  const cases = `${engine.cases ?? ""}\n"build "*) for context; do :; done; ${onBuild} ;;`;
  const mock = mockDocker({ ...engine, cases });
  const folder = join(mock, "image");
  mkdirSync(join(folder, "files", "etc"), { recursive: true });
  writeFileSync(join(folder, "Dockerfile"), `FROM scratch\nCOPY files/ /\n# ${mock}\n`);
  const { buildImages } = await import("./build");
  return {
    mock,
    folder,
    build: (more = {}) => buildImages([{ name: "example", folder, stored: false, ...more }], () => {}),
    output: () => readFileSync(join(mock, "output"), "utf8").trim(),
  };
}

it("builds the same modes whatever the umask is", async () => {
  const { folder, build, output } = await project(`cd $context; find files -printf '%p %m\\n' | sort >$MOCK/output`);
  for (const [name, mode] of Object.entries({ "etc/private": 0o600, "etc/shared": 0o664, script: 0o750 })) {
    writeFileSync(join(folder, "files", name), "");
    chmodSync(join(folder, "files", name), mode);
  }
  const umask = process.umask(0o027);
  onTestFinished(() => void process.umask(umask));
  await build();
  expect(output().split("\n")).toEqual([
    "files 755",
    "files/etc 755",
    "files/etc/private 644",
    "files/etc/shared 644",
    "files/script 755",
  ]);
});

it("keeps the modes of a user's files", async () => {
  const { folder, build, output } = await project("stat -c %a $context/files/key >$MOCK/output");
  writeFileSync(join(folder, "files", "key"), "", { mode: 0o600 });
  const { appImage } = await import("./catalogue");
  await build({ keepsModes: appImage("of-a-user").keepsModes });
  expect(output()).toBe("600");
});

it("repeats a build that fails once", async () => {
  const { build, output } = await project("echo attempt >>$MOCK/output; ! mkdir $MOCK/failed");
  await build();
  expect(output()).toBe("attempt\nattempt");
});

it("reports a build that fails twice", async () => {
  const { build, output } = await project("echo attempt | tee -a $MOCK/output; exit 1");
  await expect(build()).rejects.toThrow("exited with code 1:\nattempt");
  expect(output()).toBe("attempt\nattempt");
});

it("gives Docker from snap a context that it can read", async () => {
  const { mock, build, output } = await project("echo $context >$MOCK/output", { bin: "snap/bin" });
  vi.stubEnv("HOME", mock);
  await build();
  expect(output()).toContain(`${mock}/snap/docker/common/`);
});

const desktopOnArm: MockEngine = {
  info: { Architecture: "aarch64" },
  context: "desktop-linux unix:///Users/ann/.docker/run/docker.sock",
  cases: '"buildx version") ;; "image inspect"*) echo arm64 ;;',
};

it("replaces an ARM image by one for x86-64, with the builder of the context's engine", async () => {
  const { build, output } = await project('echo "$BUILDX_BUILDER $*" >$MOCK/output', desktopOnArm);
  await build();
  expect(output()).toMatch(/^desktop-linux build --platform linux\/amd64 /);
});

it("says what an ARM engine without emulation lacks", async () => {
  const { build } = await project("echo 'exec /bin/sh: exec format error'; exit 1", desktopOnArm);
  await expect(build()).rejects.toThrow("cannot run x86-64 programs. Install qemu-user-static");
});
