import type { ServerProcess } from "@drover/lib/test/server-process";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { uiPage } from "../marathon/api/ui";
import { appOf, type BigCluster, startBigCluster } from "./test/big-cluster";
import { barriers, visit } from "./test/browser";
import type { ClusterDouble } from "./test/mock-cluster";
import { fillIn } from "./test/steps";

let big: BigCluster;
let cluster: ClusterDouble;
let console: ServerProcess;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  big = await startBigCluster();
  ({ cluster, console, browser } = big);
  page = await browser.newPage();
}, 120_000);

afterAll(() => big?.stop(), 30_000);

it("lists the apps with less than 30 KB of script", async () => {
  await visit(page, `${console.url}/#/apps`);
  await page.getByRole("link", { name: "shop/app-099" }).waitFor();
  const script = await fetch(`${console.url}/_drover/console.js`);
  expect(Number(script.headers.get("content-length"))).toBeLessThan(30_000);
});

it("shows a change without a reload, and only the beginning of a long list", async () => {
  cluster.change(appOf(0, { instances: 20 }));
  await page.getByText("of 20 running").waitFor();
  cluster.change(appOf(0));
  expect(await page.getByRole("row").count()).toBeLessThan(110);
  await page.getByRole("searchbox").fill("app-499");
  await page.getByRole("link", { name: "shop/app-499", exact: true }).click();
  await page.getByRole("heading", { name: "shop/app-499" }).waitFor();
});

it("plots what comes to an app, and tells what happens to it", async () => {
  await visit(page, `${console.url}/#/apps/shop/app-001`);
  const counting = setInterval(() => {
    cluster.traffic.requests += 10;
    cluster.traffic.answerMs = 25;
  }, 100);
  await page.locator("figure", { hasText: "25 ms until the answer begins" }).waitFor();
  const rate = await page.locator("figure", { hasText: "requests a second" }).locator("b").textContent();
  clearInterval(counting);
  expect(Number(rate)).toBeGreaterThan(0);

  await page.getByRole("link", { name: "Events" }).click();
  await page.getByRole("heading", { name: "Events" }).waitFor();
  const fail = (code: number) =>
    cluster.tell("/shop/app-001", { taskStatus: "TASK_FAILED", message: `Exit code ${code}`, host: "10.0.0.20" });
  fail(1);
  await page.getByRole("row", { name: /shop\/app-001 an instance failed: Exit code 1 slave-000/ }).waitFor();
  for (const code of [100, 101, 102, 103, 104]) fail(code);
  await page.getByRole("searchbox").fill("exit code 102");
  expect(await page.getByRole("row").count()).toBe(2);
});

it("names a slave that Mesos has given up, and since when", async () => {
  await page.getByRole("link", { name: "Home" }).click();
  await page.getByRole("heading", { name: "All is well" }).waitFor();
  const timestamp = { nanoseconds: (Date.now() - 7_300_000) * 1e6 };
  cluster.registry = { unreachable: { slaves: [{ id: { value: cluster.agents.pop()?.id ?? "" }, timestamp }] } };
  await page.getByText(/slave-199 Is lost to Mesos.* for 2 hours/).waitFor();
});

it("says what Marathon would refuse while it is typed, in the form and in JSON", async () => {
  await visit(page, `${console.url}/#/new-app`);
  await fillIn(page, { Image: "nginx", Port: "80", "Health check": "/", CPUs: "-1" });
  await page.getByLabel("CPUs").and(page.locator("[aria-invalid=true]")).waitFor();
  await page.getByRole("button", { name: "Go on in JSON" }).click();
  await page.getByRole("button", { name: "Line 4" }).waitFor();
  const editor = page.getByRole("textbox", { name: "Definition" });
  await editor.fill((await editor.inputValue()).replace("-1", "1"));
  await editor.and(page.locator("[aria-invalid=false]")).waitFor();
  expect(cluster.asked).not.toContain("POST /v2/apps");
});

it("is where Marathon's own page leads, also from an address with a password", async () => {
  const own = await browser.newPage();
  await own.route("**/ui/", (route) => route.fulfill({ contentType: "text/html", body: uiPage }));
  await own.route("**/v2/apps", (route) => route.fulfill({ json: { apps: [appOf(1)] } }));
  await visit(own, "https://admin:s3cret@marathon.cluster.example:8443/ui/");
  await own.getByRole("cell", { name: "/shop/app-001" }).waitFor();
  expect(await own.getByRole("link").getAttribute("href")).toBe("https://cluster.example:8443");
  await own.close();
});

it("shows who has which volume", async () => {
  const at = { containerPath: "/data", mode: "RW" as const };
  const volumes = [{ ...at, external: { name: "pgdata", provider: "dvdi", options: {} } }];
  cluster.change(appOf(0, { container: { type: "DOCKER", volumes } }));
  const since = new Date(Date.now() - 7_200_000).toISOString();
  const volume = { sizeGb: 16, fs: "ext4", encrypted: false };
  cluster.volumes = {
    volumes: [
      { ...volume, name: "pgdata", holder: { slave: "slave-000", since } },
      { ...volume, name: "unused" },
    ],
    snapshots: [{ name: "before", volume: "pgdata", sizeGb: 16, createdAt: since }],
    shared: { sizeGb: 20, usedGb: 5, copies: 3, reached: 2 },
  };
  await page.getByRole("link", { name: "Volumes" }).click();
  await page.getByRole("row", { name: /^pgdata ext4 16 GB shop\/app-000 slave-000 for 2 hours$/ }).waitFor();
  await page.getByRole("row", { name: /^unused .* no app no slave$/ }).waitFor();
  await page.getByRole("row", { name: "before pgdata 16 GB 2 hours ago" }).waitFor();
  await page.getByText("2 of 3 answer").waitFor();
});

it.each([
  ["light", 1000],
  ["dark", 390],
] as const)("can be used by everybody in %s, %i pixels wide", async (colorScheme, width) => {
  // A few rows of each kind: every one of them is looked at.
  cluster.agents = cluster.agents.slice(0, 2);
  for (const id of [...cluster.apps.keys()].slice(2)) cluster.apps.delete(id);
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize({ width, height: 800 });
  for (const [path, heading] of [
    ["", / well$/],
    ["apps", "Apps"],
    ["new-app", "New app"],
    ["jobs", "Jobs"],
    ["new-job", "New job"],
    ["routes", "Routes"],
    ["volumes", "Volumes"],
    ["events", "Events"],
    ["machines", "Machines"],
    ["apps/shop/app-000", "shop/app-000"],
  ]) {
    await visit(page, `${console.url}/#/${path}`);
    await page.getByRole("heading", { name: heading, level: 1 }).waitFor();
    expect([path, await barriers(page)]).toEqual([path, []]);
    const overflow = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
    expect([path, overflow]).toEqual([path, 0]);
  }
});
