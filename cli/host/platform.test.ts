import { expect, it, onTestFinished, vi } from "vitest";
import { appArmorHint, checkPlatform, engineProblem } from "./platform";
import { rootAccess } from "./root";
import { mockDocker, stubPlatform } from "./test/other-hosts";

const socket = "unix:///var/run/docker.sock";
const debian = { OperatingSystem: "Debian GNU/Linux 12 (bookworm)", SecurityOptions: ["name=seccomp,profile=default"] };

it.each([
  ["Docker Desktop", { OperatingSystem: "Docker Desktop" }, socket, undefined, "Docker Desktop runs containers in"],
  ["rootless", { ...debian, SecurityOptions: ["name=rootless"] }, socket, undefined, "this Docker engine is rootless"],
  ["remote", debian, "ssh://build@host", "ssh://build@host", "is remote"],
  ["hardened", { ...debian, SecurityOptions: ["name=no-new-privileges"] }, socket, undefined, "sudo cannot work"],
  ["a context", debian, "unix:///home/ann/.docker/run/docker.sock", undefined, "run `docker context use default`"],
])("rejects an unsuitable Docker engine: %s", (_what, info, endpoint, chosen, words) => {
  expect(engineProblem(info, endpoint, chosen)).toContain(words);
});

it("accepts a local engine at the default socket or at DOCKER_HOST", () => {
  expect(engineProblem(debian, socket)).toBeUndefined();
  expect(engineProblem(debian, "unix:///run/other.sock", "unix:///run/other.sock")).toBeUndefined();
});

it("accepts macOS, except for a cluster on Docker", () => {
  stubPlatform("darwin");
  expect(() => checkPlatform()).not.toThrow();
  expect(() => checkPlatform(true)).toThrow("a cluster on Docker needs Linux, and this is macOS");
});

it("accepts an ARM engine, except for a cluster on Docker", async () => {
  mockDocker({ info: { Architecture: "aarch64" } });
  vi.doMock("../steps/step");
  onTestFinished(() => vi.doUnmock("../steps/step"));
  const { setUpTools } = await import("../setup");
  await expect(setUpTools(false)).resolves.toBeUndefined();
  await expect(setUpTools(true)).rejects.toThrow(/x86-64 only.* aarch64 engine.*x86-64 Linux machine/);
});

it.each([
  ["darwin", undefined, "Start Docker Desktop or Colima, or set DOCKER_HOST"],
  ["linux", "builder ssh://me@builder", "no Docker daemon answers at ssh://me@builder, the context builder"],
])("on %s, installs no engine in place of one that is down", async (platform, context, words) => {
  mockDocker({ ...(context && { context }), cases: "info*) echo 'Cannot connect' >&2; exit 1 ;;" });
  const { dockerEngine } = await import("../steps/docker-engine");
  stubPlatform(platform);
  await expect(dockerEngine.apply(() => {})).rejects.toThrow(new RegExp(`${words}.*\nCannot connect`));
});

it("mentions AppArmor only if a profile confines a program of the machines", () => {
  const ubuntu = ["abstractions", "unix-chkpwd", "usr.bin.man", "usr.sbin.haproxy"];
  expect(appArmorHint(ubuntu, ["usr.sbin.haproxy"])).toMatch(
    /unix_chkpwd.*: sudo aa-disable \/etc\/apparmor.d\/unix-chkpwd$/,
  );
  expect(appArmorHint(["usr.bin.man"])).toBeUndefined();
});

it("uses a sudo prompt only on a terminal", () => {
  expect(rootAccess(0, false, false)).toBe("is root");
  expect(rootAccess(1000, true, false)).toBe("free");
  expect(rootAccess(1000, false, true)).toBe("asks");
  expect(rootAccess(1000, false, false)).toBe("refused");
});
