import type { ServerProcess } from "@drover/lib/test/server-process";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { uiPage } from "../marathon/api/system-routes";
import { appOf, startBigCluster } from "./test/big-cluster";
import { visit } from "./test/browser";
import type { ConsoleFixture } from "./test/console-process";
import type { MockCluster } from "./test/mock-cluster";

let big: ConsoleFixture;
let cluster: MockCluster;
let console: ServerProcess;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  big = await startBigCluster();
  ({ cluster, console, browser } = big);
  page = await browser.newPage();
}, 120_000);

afterAll(() => big?.stop(), 30_000);

it("lists the apps with less than 40 KB of script", async () => {
  await visit(page, `${console.url}/#/apps`);
  await page.getByRole("link", { name: "shop/app-099" }).waitFor();
  const script = await fetch(`${console.url}/_drover/console.js`);
  expect(Number(script.headers.get("content-length"))).toBeLessThan(40_000);
});

it("updates live, and shows only the start of a long list", async () => {
  cluster.change(appOf(0, { instances: 20 }));
  await page.getByText("10 of 20 up").waitFor();
  cluster.change(appOf(0));
  expect(await page.getByRole("row").count()).toBeLessThan(110);
  await page.getByRole("searchbox").fill("app-499");
  await page.getByRole("link", { name: "shop/app-499", exact: true }).click();
  await page.getByRole("heading", { name: "shop/app-499" }).waitFor();
});

it("plots an app's traffic, and lists its events", async () => {
  await visit(page, `${console.url}/#/apps/shop/app-001`);
  const counting = setInterval(() => {
    cluster.traffic.requests += 10;
    cluster.traffic.answerMs = 25;
  }, 100);
  await page.locator("figure", { hasText: "25 ms to first byte" }).waitFor();
  const rate = await page.locator("figure", { hasText: "requests/s" }).locator("b").textContent();
  clearInterval(counting);
  expect(Number(rate)).toBeGreaterThan(0);

  await page.getByRole("link", { name: "Events" }).click();
  await page.getByRole("heading", { name: "Events" }).waitFor();
  const fail = (code: number) =>
    cluster.emit("/shop/app-001", { taskStatus: "TASK_FAILED", message: `Exit code ${code}`, host: "10.0.0.20" });
  fail(1);
  await page.getByRole("row", { name: /shop\/app-001 Task failed: Exit code 1 slave-000/ }).waitFor();
  for (const code of [100, 101, 102, 103, 104, 105, 106, 107, 108, 109]) fail(code);
  await page.getByRole("row", { name: "Exit code 109" }).waitFor();
  await page.getByRole("searchbox").fill("exit code 102");
  await page.getByText(/^1 of \d+$/).waitFor();
  expect(await page.getByRole("row").count()).toBe(2);
});

it("reports an unreachable slave by name, with the duration", async () => {
  await page.getByRole("link", { name: "Home" }).click();
  await page.getByRole("heading", { name: "Cluster is healthy" }).waitFor();
  const timestamp = { nanoseconds: (Date.now() - 7_300_000) * 1e6 };
  cluster.registry = { unreachable: { slaves: [{ id: { value: cluster.agents.pop()?.id ?? "" }, timestamp }] } };
  await page.getByText(/slave-199 Unreachable.* for 2 hours/).waitFor();
});

it("is linked from Marathon's own page, without the credentials in its URL", async () => {
  const own = await browser.newPage();
  await own.route("**/ui/", (route) => route.fulfill({ contentType: "text/html", body: uiPage }));
  await own.route("**/v2/apps", (route) => route.fulfill({ json: { apps: [appOf(1)] } }));
  await visit(own, "https://admin:s3cret@marathon.cluster.example:8443/ui/");
  await own.getByRole("cell", { name: "/shop/app-001" }).waitFor();
  expect(await own.getByRole("link").getAttribute("href")).toBe("https://cluster.example:8443");
  await own.close();
});
