import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { exec } from "../../cli/host/exec";
import { configFile, stackExists } from "../../cli/pulumi/stack";
import { npm, run, succeeded } from "./support/cli";
import { dockerObjectsOf } from "./support/engine";
import { stack } from "./support/environment";

it("`drover down` lists what it deletes, and deletes nothing after a no", async () => {
  const before = await dockerObjectsOf(stack);
  // `script` gives it a terminal.
  const { code, output } = await run("script", ["-qec", "./drover down", "/dev/null"], { input: "no\n" });
  // The test of in-place updates leaves a third slave.
  const third = before.includes(`container drover-${stack}-slave-002`) ? ", slave-002" : "";
  expect(output).toContain(`Container: front-door, ops100, ops110, ops120, slave-000, slave-001${third}\r\n`);
  expect(output).toContain("Destroy selftest? [y/N]");
  expect(output).toContain("Nothing was removed.");
  expect(code).toBe(1);
  expect(before.length).toBeGreaterThan(5);
  expect(await dockerObjectsOf(stack)).toEqual(before);
});

it("`npm run down` deletes the whole stack and is idempotent", async () => {
  await succeeded(npm("down", ["--yes"]));
  expect(await dockerObjectsOf(stack)).toEqual([]);
  expect(await stackExists(stack)).toBe(false);
  expect(readFileSync(configFile(stack), "utf8")).not.toContain("encryptionsalt");
  expect((await npm("down", ["--yes"])).code).toBe(0);
});

it("no machine's mount is left on the host", async () => {
  const mounts = await exec("cat", ["/proc/self/mounts"], { timeoutMs: 10_000 });
  expect(mounts).not.toMatch(/drover-selftest-/);
});

it("no loop device of the database's volume is left on the host", async () => {
  const devices = await exec("losetup", ["--list", "--noheadings", "--output", "BACK-FILE"], { timeoutMs: 10_000 });
  expect(devices).not.toContain("/volumes/postgis/");
});
