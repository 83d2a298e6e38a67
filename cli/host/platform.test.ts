import { expect, it } from "vitest";
import { builderSettings } from "../images/build-folder";
import { appArmorHint, engineProblem, platformProblem } from "./platform";
import { rootAccess } from "./root";

const socket = "unix:///var/run/docker.sock";
const debian = { OperatingSystem: "Debian GNU/Linux 12 (bookworm)", SecurityOptions: ["name=seccomp,profile=default"] };

it.each([
  ["Docker Desktop", { OperatingSystem: "Docker Desktop" }, socket, undefined, "Docker Desktop runs containers in"],
  ["rootless", { ...debian, SecurityOptions: ["name=rootless"] }, socket, undefined, "this Docker engine is rootless"],
  ["remote", debian, "ssh://build@host", "ssh://build@host", "is remote"],
  ["a context", debian, "unix:///home/ann/.docker/run/docker.sock", undefined, "run `docker context use default`"],
])("rejects an unsuitable Docker engine: %s", (_what, info, endpoint, chosen, words) => {
  expect(engineProblem(info, endpoint, chosen)).toContain(words);
});

it("accepts a local engine at the default socket or at DOCKER_HOST", () => {
  expect(engineProblem(debian, socket)).toBeUndefined();
  expect(engineProblem(debian, "unix:///run/other.sock", "unix:///run/other.sock")).toBeUndefined();
});

it("rejects operating systems other than Linux", () => {
  expect(platformProblem("darwin")).toContain("this is macOS: use a Linux virtual machine");
  expect(platformProblem("linux")).toBeUndefined();
});

it("mentions AppArmor only if a profile confines a program of the machines", () => {
  const ubuntu = ["abstractions", "unix-chkpwd", "usr.bin.man", "usr.sbin.named"];
  expect(appArmorHint(ubuntu, ["usr.sbin.named"])).toMatch(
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

it("uses the engine's default BuildKit builder if buildx is installed", () => {
  expect(builderSettings(true)).toMatchObject({ DOCKER_BUILDKIT: "1", BUILDX_BUILDER: "default" });
  expect(builderSettings(false)).toEqual({ DOCKER_BUILDKIT: "0" });
});
