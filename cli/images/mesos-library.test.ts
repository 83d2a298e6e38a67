import { expect, it, vi } from "vitest";
import { checkArchitecture } from "./mesos-library";

vi.mock("../host/exec", () => ({ exec: async () => '{"Architecture":"aarch64"}' }));

it("rejects a Docker engine on ARM and suggests alternatives", async () => {
  await expect(checkArchitecture()).rejects.toThrow(/x86-64 only.* aarch64.*x86-64 host/);
});
