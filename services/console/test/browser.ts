import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { installPackages } from "../../../cli/host/packages";

const axe = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

function findChromium(): string | undefined {
  const folders = (process.env.PATH ?? "").split(delimiter);
  return folders.map((folder) => join(folder, "chromium")).find((path) => existsSync(path));
}

/** The distribution's Chromium, installed when it is missing. */
export async function startBrowser(): Promise<Browser> {
  // Without a font there would be nothing to see in pictures.
  if (!findChromium()) await installPackages("Chromium", ["chromium", "fonts-dejavu-core"], "only these");
  // Root has no sandbox, and it only opens pages of ours.
  return chromium.launch({ executablePath: findChromium(), args: ["--no-sandbox"] });
}

/**
 * Goes to an address. Chromium gives up what it loads whenever a network of this computer comes or goes, as those of other
 * tests do.
 */
export async function visit(page: Page, address: string): Promise<void> {
  await page.goto(address).catch(async (error: Error) => {
    if (!error.message.includes("ERR_NETWORK_CHANGED")) throw error;
    await page.goto(address);
  });
}

/** What keeps people from using a page as it is now, by axe-core's rules; one line a problem. */
export async function barriers(page: Page): Promise<string[]> {
  await page.evaluate(axe);
  return page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof import("axe-core") }).axe.run();
    return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(" ")).join(", ")}`);
  });
}
