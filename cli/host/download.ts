import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { readFile, rename, rm } from "node:fs/promises";
import { basename } from "node:path";
import { exec } from "./exec";

/** A last resort. A slow download may continue as long as data arrives. */
const timeoutMs = 12 * 3_600_000;

const progressSeconds = 10;

/** A download whose content is not the expected one. */
export class ChecksumError extends Error {}

/**
 * Downloads a file and verifies its checksum. A partial download is kept, and the next call resumes it.
 * @param stallSeconds how long the download may make no progress
 * @returns false if the download failed
 * @throws ChecksumError after deleting the download
 */
export async function download(
  { url, sha256 }: { url: string; sha256: string },
  file: string,
  note: (text: string) => void,
  stallSeconds = 30,
): Promise<boolean> {
  const partial = `${file}.half`;
  const progress = setInterval(() => {
    if (existsSync(partial))
      note(`downloading ${basename(url)}: ${(statSync(partial).size / 1e6).toFixed(0)} MB so far`);
  }, progressSeconds * 1000);
  const timeouts = ["--connect-timeout", "5", "--speed-limit", "1", "--speed-time", String(stallSeconds)];
  const fetch = () =>
    exec("curl", ["-fsSL", ...timeouts, "--continue-at", "-", "--output", partial, url], { timeoutMs });
  try {
    // The alternative to a download is a slow build from source, so one failure is not enough to give up.
    await fetch().catch(fetch);
  } catch {
    return false;
  } finally {
    clearInterval(progress);
  }
  const actual = createHash("sha256")
    .update(await readFile(partial))
    .digest("hex");
  if (actual !== sha256) {
    await rm(partial);
    throw new ChecksumError(`${url} has the SHA-256 ${actual} instead of ${sha256}, and was discarded`);
  }
  await rename(partial, file);
  return true;
}
