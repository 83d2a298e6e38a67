import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { accessibilityViolations, visit } from "./test/browser";
import { type ConsoleFixture, startConsoleFixture } from "./test/console-process";
import { startDemoCluster } from "./test/demo-cluster";
import { firingAlert } from "./test/mock-monitoring";
import { fillIn, newVisitor } from "./test/steps";

let fixture: ConsoleFixture;

beforeAll(async () => {
  const cluster = await startDemoCluster();
  cluster.monitoring = { alerts: [firingAlert("DiskFilling", "/ on slave-002 is 87% full", { machine: "slave-002" })] };
  fixture = await startConsoleFixture(cluster);
});

afterAll(() => fixture?.stop());

interface View {
  name: string;
  path: string;
  /** Text that appears last while the page loads. */
  text: string;
  prepare?: (page: Page) => Promise<unknown>;
  /** The file in docs/ that shows it. */
  picture?: string;
}

const click = (name: string) => (page: Page) => page.getByRole("button", { name, exact: true }).first().click();

const openEndedTask = (page: Page) => page.getByRole("table", { name: "ended tasks" }).getByRole("link").nth(1).click();

const emitEvents = async () => {
  fixture.cluster.emit("/shop/web", { taskStatus: "TASK_RUNNING", host: "10.0.0.20" });
  fixture.cluster.emit("/shop/api", {
    taskStatus: "TASK_FAILED",
    message: "Exit status 137",
    host: "10.0.0.21",
    slaveId: "S1",
    taskId: fixture.cluster.tasks[0]?.id,
  });
};

const views: View[] = [
  { name: "home", path: "#/", text: "Tasks and slaves", picture: "console-home.png" },
  { name: "apps", path: "#/apps", text: "postgres:17" },
  {
    name: "failing-app",
    path: "#/apps/shop/api",
    text: "heap is 97% full",
    prepare: click("Show"),
    picture: "console.png",
  },
  { name: "app", path: "#/apps/shop/web", text: "- mem: 128", prepare: click("Changes") },
  { name: "pod", path: "#/apps/shop/search", text: "no limit" },
  { name: "task", path: "#/apps/shop/api", text: "conf/", prepare: openEndedTask },
  { name: "running-job", path: "#/jobs/reindex", text: "No runs yet" },
  { name: "new-app", path: "#/new-app", text: "Create app" },
  { name: "jobs", path: "#/jobs", text: "send-newsletter" },
  { name: "job", path: "#/jobs/export-orders", text: "disk is full" },
  {
    ...{ name: "new-job", path: "#/new-job", text: "Line 4" },
    prepare: (page) => fillIn(page, { Definition: "name: a\ncommand: ls\nschedule: R//P1D\nmemory: 64\n" }),
  },
  { name: "routes", path: "#/routes", text: "From outside" },
  { name: "volumes", path: "#/volumes", text: "before-upgrade" },
  { name: "events", path: "#/events", text: "Exit status 137", prepare: emitEvents },
  { name: "machines", path: "#/machines", text: "0.4 of 8 CPUs" },
  { name: "slave", path: "#/machines/slave-001", text: "no limit", picture: "console-slave.png" },
  { name: "core-machine", path: "#/machines/ops100", text: "Disk used" },
  { name: "alerts", path: "#/alerts", text: "87% full" },
  { name: "runbook", path: "runbook", text: "SlaveMissing" },
  { name: "login", path: "_drover/login", text: "Password" },
];

/** SCREENSHOTS=1 retakes the pictures in docs/, and saves every page to the temporary directory for review. */
async function saveScreenshots(page: Page, { name, picture }: View, colorScheme: string): Promise<void> {
  await page.screenshot({
    path: join(tmpdir(), "drover-console", `${name}-${page.viewportSize()?.width}.png`),
    fullPage: true,
  });
  if (!picture || colorScheme !== "light") return;
  const { y = 0, height = 0 } = (await page.getByRole("main").boundingBox()) ?? {};
  const clip = { x: 0, y: 0, width: 1200, height: name === "failing-app" ? 822 : y + height };
  await page.screenshot({ path: join(__dirname, "../../docs", picture), fullPage: true, clip });
}

it.each([
  ["light", 1200],
  ["dark", 390],
] as const)("every page passes axe and fits the screen in the %s theme at %i pixels", async (colorScheme, width) => {
  const page = await newVisitor(fixture.browser, fixture.console.url);
  onTestFinished(() => page.context().close());
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize({ width, height: 600 });
  for (const view of views) {
    await visit(page, `${fixture.console.url}/${view.path}`);
    await view.prepare?.(page);
    await page.getByRole("main").getByText(view.text).first().waitFor({ state: "attached" });
    expect.soft(await accessibilityViolations(page), view.name).toEqual([]);
    expect.soft(await page.evaluate("document.documentElement.scrollWidth - innerWidth"), view.name).toBe(0);
    if (process.env.SCREENSHOTS) await saveScreenshots(page, view, colorScheme);
  }
});
