import { spawn } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stateDir } from "../host/paths";

/** Opens an address in the browser, where there is one. */
export function openBrowser(address: string): void {
  const browser = spawn("xdg-open", [address], { stdio: "ignore", detached: true });
  browser.on("error", () => {}).unref();
}

/**
 * Writes a page that leads to an address at once, for a secret one: command lines can be read by all users of a computer, a
 * file of one's own cannot.
 * @returns the file's name
 */
export async function writePageTo(address: URL, folder = stateDir): Promise<string> {
  const file = join(folder, "open.html");
  await mkdir(folder, { recursive: true });
  const text = `<!doctype html><meta http-equiv="refresh" content="0; url=${address.href.replaceAll("&", "&amp;")}">\n`;
  await writeFile(file, text, { mode: 0o600 });
  return file;
}
