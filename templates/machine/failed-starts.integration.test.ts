import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { exec } from "../../cli/host/exec";
import { baseImage } from "../../cli/images/base-image";
import { docker } from "../../test/cluster/support/engine";
import { retryStartsScript } from "./failed-starts";

const service = "--label=drover.service=test";

const retry = () => exec("sh", ["-c", retryStartsScript], { timeoutMs: 60_000 });
const isRunning = async (id) => JSON.parse(await docker("inspect", "--format={{.State.Running}}", id));

/** A container whose last start failed, for a reason that has since gone. */
async function failedToStart(...options) {
  const folder = mkdtempSync(join(tmpdir(), "drover-failed-start-"));
  const run = ["run", "--detach", "--network=none", `--mount=type=bind,source=${folder},target=/data`];
  const id = (await docker(...run, ...options, baseImage, "sleep", "600")).trim();
  onTestFinished(() => docker("rm", "--force", id).then(() => rmSync(folder, { recursive: true, force: true })));
  rmSync(folder, { recursive: true });
  await expect(docker("restart", "-t", "0", id)).rejects.toThrow(folder);
  mkdirSync(folder);
  return id;
}

it("starts a core service whose start failed, but not after it was stopped", async () => {
  const id = await failedToStart(service, "--restart=always");
  expect(await isRunning(id)).toBe(false);
  await retry();
  expect(await isRunning(id)).toBe(true);
  await docker("stop", "-t", "0", id);
  await retry();
  expect(await isRunning(id)).toBe(false);
});

it.each([
  ["a container of the server's owner", ["--restart=always"]],
  ["a service with a limited number of restarts", [service, "--restart=on-failure:10"]],
])("leaves %s alone", async (_, options) => {
  const id = await failedToStart(...options);
  await retry();
  expect(await isRunning(id)).toBe(false);
});
