import { expect, it, vi } from "vitest";
import { checkArchitecture } from "./mesos-library";

vi.mock("../host/exec", () => ({ exec: async () => "arm64\n" }));

it("a Docker engine on ARM is refused, with what helps", async () => {
  await expect(checkArchitecture()).rejects.toThrow(/x86-64 only.* arm64.*remote Docker host/);
});
