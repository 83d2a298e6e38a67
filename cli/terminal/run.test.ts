import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { requireOn, stubPlatform, testFolder } from "../host/test/other-hosts";

it("lets the program find Pulumi's flags on macOS", async () => {
  const state = testFolder();
  const found = join(state, "found");
  const paths = `${requireOn("darwin", "./lib/pulumi/command.ts")}.pulumiCommand().paths("--config-file")[0]`;
  mkdirSync(join(state, "bin"));
  const mockPulumi = `#!/bin/sh\nnode --require tsx/cjs --print '${paths}' >${found}\n`;
  writeFileSync(join(state, "bin", "pulumi"), mockPulumi, { mode: 0o755 });
  vi.stubEnv("DROVER_STATE_DIR", state);
  const { runPulumi } = await import("./run");
  stubPlatform("darwin");
  expect(await runPulumi(["up", "--config-file", "/my files/Pulumi.prod.yaml"])).toBe(0);
  expect(readFileSync(found, "utf8")).toBe("/my files/Pulumi.prod.yaml\n");
});
