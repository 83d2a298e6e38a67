/** User actions that work against any cluster. */
import type { Login } from "@drover/lib/access";
import type { Browser, Page } from "playwright-core";
import { visit } from "./browser";

/** Generous, because the host may be overloaded. */
const timeoutMs = 60_000;

/** Opens a URL in a new browser context, without cookies. */
export async function newVisitor(browser: Browser, address: string): Promise<Page> {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1200, height: 800 } });
  const page = await context.newPage();
  page.setDefaultTimeout(timeoutMs);
  await visit(page, address);
  return page;
}

/** Fills in text fields by their labels. */
export async function fillIn(page: Page, fields: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(fields)) await page.getByRole("textbox", { name }).fill(text);
}

export async function logIn(page: Page, { username, password }: Login): Promise<void> {
  await fillIn(page, { User: username, Password: password });
  await page.getByRole("button", { name: "Log in" }).click();
}

/** Creates an app from form fields, or from a `Definition`. */
export async function createApp(page: Page, fields: Record<string, string>): Promise<void> {
  await openSection(page, "Apps");
  await page.getByRole("link", { name: "New app" }).click();
  if (fields.Definition) await page.getByRole("button", { name: "Edit as JSON or YAML" }).click();
  await fillIn(page, fields);
  await page.getByRole("button", { name: "Create app" }).click();
}

/** Clicks a link in the main navigation. */
export async function openSection(page: Page, name: string): Promise<void> {
  await page.getByRole("navigation", { name: "Console" }).getByRole("link", { name }).click();
}

/** Scales the current app, and waits for its instances. */
export async function scaleApp(page: Page, instances: number, state: "running" | "healthy"): Promise<void> {
  await page.getByRole("spinbutton", { name: "Instances" }).fill(String(instances));
  await page.getByRole("button", { name: "Scale" }).click();
  await settled(page, `${instances} of ${instances} ${state}`);
}

const deploymentRollback = (page: Page) =>
  page.getByRole("region", { name: "Deployments" }).getByRole("button", { name: "Roll back" });

/** Waits until the current app has a state such as "2 of 2 healthy" and no deployment. */
export async function settled(page: Page, state: string): Promise<void> {
  await page.getByText(state).first().waitFor();
  await deploymentRollback(page).waitFor({ state: "detached" });
}

const unschedulable = /640 cpus/i;

/** Deploys the open definition with more CPUs than any slave has, and waits for the explanation. */
export async function breakApp(page: Page): Promise<void> {
  const editor = page.getByRole("textbox", { name: "Definition" });
  await editor.fill((await editor.inputValue()).replace(/"cpus": [^,]+/, '"cpus": 640'));
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.locator(".notice", { hasText: unschedulable }).waitFor();
}

/** Rolls back the deployment of {@link breakApp}. */
export async function rollBack(page: Page): Promise<void> {
  await deploymentRollback(page).click();
  await page.locator(".notice", { hasText: unschedulable }).waitFor({ state: "detached" });
}

export async function removeApp(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Remove", exact: true }).click();
  await page.getByRole("button", { name: "Remove app" }).click();
  await page.getByText("This app does not exist").waitFor();
}
