import { existsSync, statSync } from "node:fs";
import { rename } from "node:fs/promises";
import { basename } from "node:path";
import { exec } from "./exec";

/** A slow line may take as long as it needs while something arrives; this only ends what no clock has noticed. */
const limitMs = 12 * 3_600_000;

const newsSeconds = 10;

/**
 * Downloads a file. What has arrived when it is given up is kept, and the next call goes on from there.
 * @param stallSeconds after which a download that does not advance is given up
 * @returns false when it could not be had
 */
export async function download(
  url: string,
  file: string,
  note: (text: string) => void,
  stallSeconds = 30,
): Promise<boolean> {
  const half = `${file}.half`;
  const news = setInterval(() => {
    if (existsSync(half)) note(`fetching ${basename(url)}: ${(statSync(half).size / 1e6).toFixed(0)} MB so far`);
  }, newsSeconds * 1000);
  const patience = ["--connect-timeout", "5", "--speed-limit", "1", "--speed-time", String(stallSeconds)];
  try {
    await exec("curl", ["-fsSL", ...patience, "--continue-at", "-", "--output", half, url], { limitMs });
  } catch {
    return false;
  } finally {
    clearInterval(news);
  }
  await rename(half, file);
  return true;
}
