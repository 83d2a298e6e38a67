import { afterEach, expect, it, vi } from "vitest";
import { storageVariables } from "./password";

afterEach(() => void vi.unstubAllEnvs());

it("the repository's own credentials outrank the file's, and never use the state's session token", () => {
  vi.stubEnv("AWS_SESSION_TOKEN", "of the state's key");
  vi.stubEnv("DROVER_BACKUP_PASSWORD", "no variable for restic");
  expect(storageVariables()).toEqual({});
  vi.stubEnv("DROVER_BACKUP_AWS_ACCESS_KEY_ID", "given");
  expect(storageVariables({ AWS_ACCESS_KEY_ID: "configured", HTTPS_PROXY: "http://proxy" })).toEqual({
    AWS_ACCESS_KEY_ID: "given",
    AWS_SESSION_TOKEN: "",
    HTTPS_PROXY: "http://proxy",
  });
});
