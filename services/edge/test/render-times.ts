import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { App } from "@drover/lib/marathon/types";
import { RouteFiles } from "../haproxy/route-files";
import { runtimeChanges } from "../haproxy/runtime-changes";
import { readApp } from "../routes/read-app";
import { routeTable } from "../routes/route-table";

const options = { domain: "c.example", serves: () => true, addressOf: () => undefined, wasUsable: () => true };
const servicePorts = { first: 10_000, last: 20_000 };

/** The milliseconds for rendering all apps, and again after each of the first 100 loses a server. */
export async function renderTimes(apps: readonly App[]): Promise<{ fullMs: number; changes: number[] }> {
  const dir = mkdtempSync(join(tmpdir(), "routes-bench-"));
  try {
    const files = new RouteFiles(dir);
    const startMs = performance.now();
    const read = new Map(apps.map((app) => [app.id, readApp(app, options)]));
    let table = routeTable(read.values(), servicePorts).apps;
    await files.select(await files.write(table));
    const fullMs = performance.now() - startMs;

    const changes: number[] = [];
    for (const app of apps.slice(0, 100)) {
      const changeMs = performance.now();
      read.set(app.id, readApp({ ...app, tasks: app.tasks?.slice(1) ?? [] }, options));
      const next = routeTable(read.values(), servicePorts).apps;
      if (!runtimeChanges(table, next)?.removed.length) throw new Error("removing a server must not need a reload");
      await files.select(await files.write(next));
      changes.push(performance.now() - changeMs);
      table = next;
    }
    return { fullMs, changes };
  } finally {
    rmSync(dir, { recursive: true });
  }
}
