import { Command } from "commander";
import { afterEach, expect, it, vi } from "vitest";
import { openBackupAt } from "../backup/repository";
import { resolveEnvironment } from "../command-line";
import { addRecover } from "./recover";

vi.mock("../backup/repository", () => ({ addRepositoryOptions: (command: Command) => command, openBackupAt: vi.fn() }));
afterEach(() => void vi.unstubAllEnvs());

it.each([
  [[], undefined, ""],
  [["-e", "lost"], "other", "lost"],
  [["lost"], "other", "lost"],
  [[], "lost", "lost"],
])("%j with DROVER_ENV=%s selects '%s', although it has no file", async (args, variable, expected) => {
  vi.stubEnv("DROVER_ENV", variable);
  vi.mocked(openBackupAt).mockRejectedValue(new Error("no backup"));
  const drover = new Command().exitOverride().hook("preAction", (_program, command) => resolveEnvironment(command));
  addRecover(drover);
  await expect(drover.parseAsync(["recover", "/backups", ...args], { from: "user" })).rejects.toThrow("no backup");
  expect(openBackupAt).toHaveBeenLastCalledWith("/backups", expected, expect.anything());
});
