import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { archiveCommand } from "./shared-volume";

it("archives a file that is written to meanwhile", async () => {
  const volume = mkdtempSync(join(tmpdir(), "drover-backup-"));
  onTestFinished(() => rmSync(volume, { recursive: true }));
  // Larger than the pipe's buffers, so tar cannot finish before the file changes.
  writeFileSync(join(volume, "log"), randomBytes(4 * 1024 ** 2));
  const tar = spawn("sh", ["-euc", archiveCommand], { cwd: volume, env: { ...process.env, LC_ALL: "C" } });
  const warnings = text(tar.stderr);
  await once(tar.stdout, "readable");
  appendFileSync(join(volume, "log"), "one more line");
  tar.stdout.resume();
  const [code] = await once(tar, "close");
  expect(await warnings).toContain("file changed as we read it");
  expect(code).toBe(0);
});
