import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { installPackages } from "./packages";

vi.mock("node:timers/promises", () => import("@drover/lib/test/instant-delay"));

const bin = mkdtempSync(join(tmpdir(), "drover-packages-"));
beforeEach(() => {
  vi.stubEnv("PATH", `${bin}:${process.env.PATH}`);
  vi.spyOn(process, "getuid").mockReturnValue(0);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(bin, { recursive: true });
});

it("waits while another apt-get holds the lock, and then installs", async () => {
  const lines = [
    "#!/bin/sh",
    // `--version` only probes for apt-get.
    `[ "$1" = --version ] || echo "$*" >>${bin}/called`,
    `case "$1" in install) mkdir ${bin}/ended 2>/dev/null || exit 0; echo "E: Could not get lock x" >&2; exit 100;; esac`,
  ];
  writeFileSync(join(bin, "apt-get"), `${lines.join("\n")}\n`);
  chmodSync(join(bin, "apt-get"), 0o755);
  await installPackages("a tool", ["tool"], "only these");
  const install = "install -q -y --no-install-recommends tool";
  expect(readFileSync(join(bin, "called"), "utf8").trim().split("\n")).toEqual(["update -q", install, install]);
});
