import { expect, it } from "vitest";
import { builderSettings } from "../images/build";
import { appArmorHint, engineProblem, platformProblem } from "./computer";
import { rootAccess } from "./root";

const socket = "unix:///var/run/docker.sock";
const debian = { OperatingSystem: "Debian GNU/Linux 12 (bookworm)", SecurityOptions: ["name=seccomp,profile=default"] };

it.each([
  ["Docker Desktop", { OperatingSystem: "Docker Desktop" }, socket, undefined, "Docker Desktop runs containers in"],
  ["rootless", { ...debian, SecurityOptions: ["name=rootless"] }, socket, undefined, "this Docker engine is rootless"],
  ["another computer", debian, "ssh://build@host", "ssh://build@host", "is another computer's"],
  ["a context", debian, "unix:///home/ann/.docker/run/docker.sock", undefined, "run `docker context use default`"],
])("machines cannot run on an engine that is %s: said with what to do", (_what, info, endpoint, chosen, words) => {
  expect(engineProblem(info, endpoint, chosen)).toContain(words);
});

it("an engine of this computer will do, at its default socket or at DOCKER_HOST", () => {
  expect(engineProblem(debian, socket)).toBeUndefined();
  expect(engineProblem(debian, "unix:///run/other.sock", "unix:///run/other.sock")).toBeUndefined();
});

it("another system than Linux is refused, with what to do", () => {
  expect(platformProblem("darwin")).toContain("this is macOS: use a Linux virtual machine");
  expect(platformProblem("linux")).toBeUndefined();
});

it("AppArmor is spoken of only where it binds a program of the machines", () => {
  const ubuntu = ["abstractions", "unix-chkpwd", "usr.bin.man", "usr.sbin.named"];
  expect(appArmorHint(ubuntu, ["usr.sbin.named"])).toMatch(
    /unix_chkpwd.*: sudo aa-disable \/etc\/apparmor.d\/unix-chkpwd$/,
  );
  expect(appArmorHint(["usr.bin.man"])).toBeUndefined();
});

it("sudo is told of when it will ask, and refused where nobody could answer", () => {
  expect(rootAccess(0, false, false)).toBe("is root");
  expect(rootAccess(1000, true, false)).toBe("free");
  expect(rootAccess(1000, false, true)).toBe("asks");
  expect(rootAccess(1000, false, false)).toBe("refused");
});

it("images are built by BuildKit where its client is there, by the engine that has the base image", () => {
  expect(builderSettings(true)).toMatchObject({ DOCKER_BUILDKIT: "1", BUILDX_BUILDER: "default" });
  expect(builderSettings(false)).toEqual({ DOCKER_BUILDKIT: "0" });
});
