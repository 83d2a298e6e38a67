import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";

it("`pulumi` names the command that creates a missing stack or plugin, then runs the CLI", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover launcher "));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
    vi.unstubAllEnvs();
  });
  vi.stubEnv("DROVER_STATE_DIR", folder);
  vi.resetModules();
  const { pulumiLauncher } = await import("./pulumi-launcher");
  const { backendUrl } = await import("../pulumi/pulumi-env");
  const cli = join(folder, "cli");
  writeFileSync(cli, `#!/bin/sh\nprintf '<%s>' "$@"\nexit 7\n`, { mode: 0o755 });
  writeFileSync(join(folder, "launcher"), pulumiLauncher(cli), { mode: 0o755 });
  const run = (backend: string, ...words: string[]) => {
    const env = { ...process.env, PULUMI_BACKEND_URL: backend };
    const { status, stdout, stderr } = spawnSync(join(folder, "launcher"), words, { env, encoding: "utf8" });
    return { status, stdout, stderr };
  };
  expect(run(backendUrl, "up", "-s", "azure", "two words")).toEqual({
    status: 7,
    stdout: "<up><-s><azure><two words>",
    stderr: "There is no cluster azure yet: 'drover up azure' creates it.\n",
  });
  expect(run(backendUrl, "stack", "init", "azure").stderr).toBe("");
  expect(run("s3://elsewhere", "up", "-s", "azure").stderr).toBe("");

  const states = join(folder, "backend", ".pulumi", "stacks", "drover");
  mkdirSync(states, { recursive: true });
  for (const stack of ["azure", "ci"]) writeFileSync(join(states, `${stack}.json`), "{}");
  mkdirSync(join(folder, "pulumi", "plugins", "resource-docker-v1.0.0"), { recursive: true });
  expect(run(backendUrl, "up", "--stack=azure").stderr).toBe(
    "Pulumi's plugin azure-native is not installed: 'drover setup --for azure' installs it.\n",
  );
  expect(run(backendUrl, "up", "-s", "ci").stderr).toBe("");
});

it("`pulumi` stops before it can erase a setting that is outside config:", async () => {
  const root = mkdtempSync(join(tmpdir(), "drover launcher "));
  onTestFinished(() => {
    rmSync(root, { recursive: true });
    vi.doUnmock("../host/paths");
  });
  vi.resetModules();
  vi.doMock("../host/paths", async (original) => ({ ...(await original<object>()), root }));
  const { pulumiLauncher } = await import("./pulumi-launcher");
  mkdirSync(join(root, "stacks"));
  const sound = "# Comment\nencryptionsalt: v1:a\nconfig:\n  drover:slaves: 1\n";
  writeFileSync(join(root, "stacks", "Pulumi.sound.yaml"), sound);
  writeFileSync(join(root, "stacks", "Pulumi.shop.yaml"), `${sound}drover:blockVolumes:\n  db: { sizeGb: 1 }\n`);
  writeFileSync(join(root, "cli"), '#!/bin/sh\necho "$SELECTED"\n', { mode: 0o755 });
  writeFileSync(join(root, "launcher"), pulumiLauncher(join(root, "cli")), { mode: 0o755 });
  const run = (selected: string, words: string) => {
    const env = { PATH: process.env.PATH, SELECTED: selected };
    const { status, stderr } = spawnSync(join(root, "launcher"), words.split(" "), { env, encoding: "utf8" });
    return `${status} ${stderr}`;
  };
  const stopped = /^1 error: stacks\/Pulumi.shop.yaml, line 5: .*indent it under config:/;
  expect(run("sound", "config set slaves 3 -s shop")).toMatch(stopped);
  expect(run("sound", "up --stack=shop")).toMatch(stopped);
  expect(run("sound", "stack init shop")).toMatch(stopped);
  expect(run("shop", "config set slaves 3")).toMatch(stopped);
  expect(run("shop", "config set slaves 3 -s sound")).toBe("0 ");
  expect(run("sound", "config set slaves 3")).toBe("0 ");
  expect(run("shop", "stack ls")).toBe("0 ");
});
