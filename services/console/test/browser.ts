import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { installPackages } from "../../../cli/host/packages";

const axe = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

function findChromium(): string | undefined {
  const folders = (process.env.PATH ?? "").split(delimiter);
  return folders.map((folder) => join(folder, "chromium")).find((path) => existsSync(path));
}

/** Launches the distribution's Chromium, and installs it first if it is missing. */
export async function startBrowser(): Promise<Browser> {
  // Screenshots need a font.
  if (!findChromium()) await installPackages("Chromium", ["chromium", "fonts-dejavu-core"], "only these");
  // Chromium cannot sandbox itself as root. It opens only the project's own pages.
  return chromium.launch({ executablePath: findChromium(), args: ["--no-sandbox"] });
}

/** Navigates to a URL. Chromium aborts its requests whenever another test adds or removes a network on the host. */
export async function visit(page: Page, address: string): Promise<void> {
  await page.goto(address).catch(async (error: Error) => {
    if (!error.message.includes("ERR_NETWORK_CHANGED")) throw error;
    await page.goto(address);
  });
}

/** The page's axe-core violations, one line each. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  await page.evaluate(axe);
  return page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof import("axe-core") }).axe.run();
    return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(" ")).join(", ")}`);
  });
}
