import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { version } from "../../package.json";
import { visit } from "./test/browser";
import { type ConsoleFixture, startConsoleFixture } from "./test/console-process";
import { startDemoCluster } from "./test/demo-cluster";
import { firingAlert, type MockMonitoring } from "./test/mock-monitoring";
import { fillIn, newVisitor } from "./test/steps";

let fixture: ConsoleFixture;
let page: Page;
const monitoring: MockMonitoring = { alerts: [] };

beforeAll(async () => {
  const cluster = await startDemoCluster();
  if (cluster.backups) cluster.backups.overdue = true;
  cluster.monitoring = monitoring;
  fixture = await startConsoleFixture(cluster);
  page = await newVisitor(fixture.browser, fixture.console.url);
});

afterAll(() => fixture?.stop());

const open = (path: string) => visit(page, `${fixture.console.url}/#/${path}`);
const row = (table: string, name: string | RegExp) =>
  page.getByRole("table", { name: table, exact: true }).getByRole("row", { name });

it("shows the version, and lists an overdue backup, a crashing app and a failed job", async () => {
  await page.getByRole("banner").getByText(`Drover v${version}`).waitFor();
  await page.getByRole("heading", { name: "3 problems" }).waitFor();
  const problems = page.getByRole("list", { name: "Problems" });
  await problems.getByText(/7 restarts.* on slave-001: out of memory.*512 MB.* for 2\d minutes/).waitFor();
  await problems.getByText(/^Backups .* is overdue/).waitFor();
  await problems.getByText(/^export-orders .*last run failed: Command exited with status 1 for 5 hours/).waitFor();
  await page.getByText("6 hours ago overdue").waitFor();
});

it("shows an app's image, resources, failed health check and ended tasks", async () => {
  await open("apps/shop/api");
  const facts = page.getByRole("definition");
  for (const fact of ["shop/api:5.0.0", "1 CPU, 512 MB", "7, the first"]) await facts.getByText(fact).waitFor();
  await row("instances", /^slave-002.\w{4} unhealthy HTTP .health: HTTP status 503/).waitFor();
  await row("ended tasks", /^slave-002.\w{4} failed Out of memory .memory limit: 512 MB/)
    .getByRole("button")
    .click();
  await page.getByRole("log", { name: "Output" }).locator(".log-stderr").getByText("WARN heap is 97% full").waitFor();
});

it("shows an ended task's timeline and files", async () => {
  await row("ended tasks", "slave-002").getByRole("link").last().click();
  const timeline = page.getByRole("region", { name: "Timeline" });
  for (const step of ["Pulling the image shop/api:5.0.0", "Starting for 1.2 s", "Task failed: Out of memory"])
    await timeline.getByText(step).waitFor();
  await page.getByRole("button", { name: ".docker/" }).click();
  await row("files", "config.json Not shown: it may hold a secret").waitFor();
});

it("colours and searches the log, and keeps markup as text", async () => {
  await open("apps/shop/web");
  const log = page.getByRole("log");
  await log.locator(".ansi-red.ansi-bold", { hasText: "ERROR" }).waitFor();
  await page.getByRole("searchbox", { name: "Search the log" }).fill("<B>boots");
  await page.getByText("1 of 7 lines").waitFor();
  expect(await log.locator("mark").allTextContents()).toEqual(["<b>boots"]);
  expect(await log.textContent()).toMatch(/^slave-000\/\w+ INFO +GET \/search\?q=<b>boots<\/b> 200 31 ms$/);
});

it("switches the log between its streams, shows timestamps, and downloads it", async () => {
  await page.getByRole("searchbox", { name: "Search the log" }).fill("");
  const log = page.getByRole("log", { name: "Log" });
  await page.getByRole("checkbox", { name: "Timestamps" }).check();
  await log
    .getByText(/^2030-01-01T00:00:00\.\d{3}Z/)
    .first()
    .waitFor();
  const url = await page.getByRole("link", { name: "Download all lines" }).getAttribute("href");
  const text = await (await page.request.get(url ?? "")).text();
  expect(text.match(/^slave-\S+ \| 2030-\S+Z /gm)).toHaveLength(7);
  const streams = page.getByRole("combobox", { name: "Streams in the log" });
  await streams.selectOption("stderr");
  await log.getByText("No output yet.").waitFor();
  await streams.selectOption("stdout");
  await log.getByText("ERROR").waitFor();
});

it("shows what changed in a version", async () => {
  await row("versions", "current").getByRole("button", { name: "Changes" }).click();
  const diff = page.getByRole("figure", { name: "Changes from the previous version" });
  await diff.locator("del", { hasText: "- mem: 128" }).waitFor();
  expect(await diff.locator("ins").allTextContents()).toContain('+ container.docker.image: "shop/web:2.4.1"');
});

it("links to a page for each slave", async () => {
  await row("instances", "slave-001").getByRole("link", { name: "slave-001" }).click();
  await page.getByText("zone:zone-2").waitFor();
  await row("running tasks", /^shop.web \w{4} running .*128 of 256 MB 0.1 CPUs .0.5 requested, no limit/).waitFor();
  await row("ended tasks", /^export-orders .* failed Command exited with status 1/).waitFor();
  await row("running tasks", "shop/search (proxy)").getByRole("link").first().click();
  await row("instances", "engine running proxy running").waitFor();
});

it("reports a run that Chronos would drop", async () => {
  await open("jobs");
  await page.getByRole("button", { name: "Run now: reindex" }).click();
  await page.getByRole("alert").getByText("Cannot start reindex: the job is already running").waitFor();
});

it("shows each kind of volume and who uses it", async () => {
  await open("volumes");
  for (const text of ["37.5 of 100 GB", "2 of 3 connected", "7c1e90ab"]) await page.getByText(text).waitFor();
  await row("volumes", "pgdata 64 GB ext4, encrypted shop/db slave-000 for 3 hours").waitFor();
  await row("volumes", "scratch 16 GB ext4 no app not attached").waitFor();
  await row("snapshots", "before-upgrade pgdata 64 GB 2 days ago").waitFor();
  await row("persistent volumes", "shop/cache data slave-002 in use").waitFor();
});

it("validates a new app while it is typed, in the form and as YAML", async () => {
  await open("new-app");
  await fillIn(page, { CPUs: "-1" });
  await page.getByLabel("CPUs").and(page.locator("[aria-invalid=true]")).waitFor();
  await page.getByRole("button", { name: "Edit as JSON or YAML" }).click();
  await fillIn(page, { Definition: "id: web\ncmd: sleep 9\nmemory: 64\n" });
  await page
    .getByRole("listitem")
    .getByText(/Line 3 Warning: memory: .*mem\?/)
    .waitFor();
  await fillIn(page, { Definition: "id: web\ncpus: -1\ncmd: sleep 9\n" });
  await page.getByRole("button", { name: "Create app" }).click();
  await page.getByRole("alert").getByText("Nothing was changed").waitFor();
  await page.getByRole("button", { name: "Line 2" }).waitFor();
  expect(fixture.cluster.requests).not.toContain("POST /v2/apps");
});

it("shows a firing alert as text, and links to its runbook entry", async () => {
  const alert = firingAlert("SlaveMissing", "<b>slave-007</b> is missing", { machine: "slave-007" });
  alert.annotations.runbook_url = `${fixture.console.url}/runbook#slavemissing`;
  monitoring.alerts = [alert];
  await open("");
  await page.getByRole("heading", { name: "3 problems, 1 alert" }).waitFor();
  await page.getByRole("list", { name: "Firing alerts" }).getByText("<b>slave-007</b> is missing").waitFor();
  await page.getByRole("link", { name: "Runbook: SlaveMissing" }).click();
  await page.locator("#slavemissing").getByText("drover replace <machine>").waitFor();
});

it("charts a core machine, and reads out the values at any time by keyboard", async () => {
  await open("machines");
  await page.getByRole("link", { name: "ops100" }).click();
  const disk = page.getByRole("figure", { name: "Disk used" });
  await disk.getByRole("listitem").getByText("/ 40%").waitFor();
  await disk.getByRole("slider").fill("45");
  await disk.getByRole("slider").press("ArrowLeft");
  await disk.locator('[aria-valuetext$="/ no data"]').waitFor();
  await page.getByRole("button", { name: "7d" }).click();
  await disk
    .getByText(/^\d+ \w+,/)
    .first()
    .waitFor();
});

it("says that monitoring is down instead of showing stale alerts", async () => {
  monitoring.isDown = true;
  await open("");
  await page.getByText("Cannot read the history: Prometheus is unavailable").waitFor();
  await page.getByText("Cannot read the alerts: Alertmanager is unavailable").waitFor();
  expect(await page.getByRole("list", { name: "Firing alerts" }).count()).toBe(0);
});
