import { appOf, startBigCluster } from "../services/console/test/big-cluster";
import { visit } from "../services/console/test/browser";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";

const rounds = 9;

async function median(what: string, limit: number, measure: (round: number) => Promise<number>): Promise<Measured> {
  const times: number[] = [];
  while (times.length < rounds) times.push(await measure(times.length));
  const drover = times.sort((a, b) => a - b)[rounds >> 1] ?? Number.NaN;
  return { what: `${what}, median of ${rounds}`, unit: "ms", drover, limit };
}

/** Measures the console in Chromium, on a mock cluster of 200 slaves and 500 apps. */
export async function consolePages(): Promise<number> {
  const { cluster, console, browser, stop } = await startBigCluster();
  try {
    const page = await browser.newPage();
    const devTools = await page.context().newCDPSession(page);
    const paint = await median("first paint", 500, async () => {
      await page.goto("about:blank");
      await devTools.send("Network.clearBrowserCache");
      await visit(page, `${console.url}/#/apps`);
      await page.getByRole("link", { name: "shop/app-099" }).waitFor();
      return page.evaluate(() => performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? Infinity);
    });
    const change = await median("a changed app on screen", 1_000, async (round) => {
      const started = performance.now();
      cluster.change(appOf(0, { instances: 20 + round }));
      await page.getByText(`of ${20 + round} up`).waitFor();
      return performance.now() - started;
    });
    await page.getByRole("link", { name: "Events" }).click();
    await page.getByRole("heading", { name: "Events" }).waitFor();
    const event = await median("an event on screen", 1_000, async (round) => {
      const started = performance.now();
      cluster.emit("/shop/app-001", { taskStatus: "TASK_FAILED", message: `Exit code ${round}`, host: "10.0.0.20" });
      await page.getByRole("row", { name: `Exit code ${round}` }).waitFor();
      return performance.now() - started;
    });
    const rows = [paint, change, event];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    await stop();
  }
}
