import { spawn } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stateDir } from "../host/paths";

/** Opens a URL in the browser, if there is one. */
export function openBrowser(address: string): void {
  const browser = spawn(process.platform === "darwin" ? "open" : "xdg-open", [address], {
    stdio: "ignore",
    detached: true,
  });
  browser.on("error", () => {}).unref();
}

/**
 * Writes a private page that redirects to a secret URL, because other users can read command lines.
 * @returns the page's path
 */
export async function writePageTo(address: URL, folder = stateDir): Promise<string> {
  const file = join(folder, "open.html");
  await mkdir(folder, { recursive: true });
  const text = `<!doctype html><meta http-equiv="refresh" content="0; url=${address.href.replaceAll("&", "&amp;")}">\n`;
  await writeFile(file, text, { mode: 0o600 });
  return file;
}
