import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { platforms, requireOn } from "../host/test/other-hosts";

// A mock Pulumi whose plugin has its own process group and keeps the standard output open for as long as it lives.
const state = mkdtempSync(join(tmpdir(), "drover-watchdog-"));
mkdirSync(join(state, "bin"));
const mockPulumi = `#!/bin/sh\nsetsid sh -c "echo $$; exec sleep 120" &\nexec sleep 120\n`;
writeFileSync(join(state, "bin", "pulumi"), mockPulumi, { mode: 0o755 });
afterAll(() => rmSync(state, { recursive: true }));

const cases = platforms.flatMap((platform) => ["the whole command", "only Pulumi"].map((victim) => [victim, platform]));

it.each(cases)("stops a plugin after %s is killed, on %s", async (victim, platform) => {
  const code = `${requireOn(platform, "./cli/terminal/run.ts")}.runPulumi(["up"]); console.log("started")`;
  const drover = spawn(process.execPath, ["--require", "tsx/cjs", "--eval", code], {
    detached: true,
    env: { ...process.env, DROVER_STATE_DIR: state },
  });
  let output = "";
  drover.stdout.on("data", (chunk) => {
    output += chunk;
  });
  while (!/^\d+$/m.test(output) || !output.includes("started")) await once(drover.stdout, "data");
  process.kill(victim === "only Pulumi" ? Number(/^\d+$/m.exec(output)) : -Number(drover.pid), "SIGKILL");
  // This waits for every process that has the pipe open.
  await once(drover, "close");
  expect(drover.stdout.readableEnded).toBe(true);
});
