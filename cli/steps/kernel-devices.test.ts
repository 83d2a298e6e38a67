import { beforeEach, expect, it, vi } from "vitest";
import { execAsRoot } from "../host/root";
import { kernelDevices } from "./kernel-devices";

const devices = vi.hoisted(() => new Set<string>());
vi.mock("node:fs", () => ({ existsSync: (path: string) => devices.has(path) }));
vi.mock("../host/root", () => ({ execAsRoot: vi.fn() }));

beforeEach(() => {
  vi.resetAllMocks();
  devices.clear();
  devices.add("/dev/fuse");
});

it("loads only the missing module", async () => {
  vi.mocked(execAsRoot).mockImplementation(async () => {
    devices.add("/dev/loop-control");
    return "";
  });
  expect(await kernelDevices.check()).toBe(false);
  await kernelDevices.apply(() => {});
  expect(execAsRoot).toHaveBeenCalledExactlyOnceWith("modprobe", ["loop"], expect.anything());
  expect(await kernelDevices.check()).toBe(true);
});

it("names a device that the kernel does not provide", async () => {
  await expect(kernelDevices.apply(() => {})).rejects.toThrow("the kernel has no /dev/loop-control");
});
