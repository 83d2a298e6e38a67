import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { withTemporaryFolder } from "../cli/host/files";

it("git for Windows checks scripts out unchanged", async () => {
  const scripts = ["drover", "images/bind/follow-config", "templates/machine/configure.sh"];
  await withTemporaryFolder("checkout", async (folder) => {
    execFileSync("git", ["-c", "core.autocrlf=true", "checkout-index", `--prefix=${folder}/`, ...scripts]);
    expect(scripts.filter((script) => readFileSync(join(folder, script), "utf8").includes("\r"))).toEqual([]);
  });
});
