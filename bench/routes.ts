import { Agent } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import type { App } from "@drover/lib/marathon/types";
import { waitFor } from "@drover/lib/test/wait";
import { testApp } from "../services/edge/test/marathon";
import { renderTimes } from "../services/edge/test/render-times";
import { SmallSlave } from "../services/edge/test/small-slave";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";

/** `count` apps whose servers do not exist. */
function manyApps(count: number, servers: number): App[] {
  return Array.from({ length: count }, (_, n) => {
    const addresses = Array.from({ length: servers }, (_, i) => `10.${n >> 8}.${n & 255}.${i + 1}:31000`);
    return testApp(`/group/app-${n}`, 10_002 + n, addresses, { labels: { HAPROXY_0_VHOST: `app-${n}.example` } });
  });
}

function quantile(values: readonly number[], share: number): number {
  return [...values].sort((a, b) => a - b)[Math.ceil(values.length * share) - 1] ?? Number.NaN;
}

/** Measures rendering HAProxy's files for 1,000 apps, then after one app changes. */
async function rendering(): Promise<Measured[]> {
  const { fullMs, changes } = await renderTimes(manyApps(1000, 10));
  return [
    { what: "1000 apps, 10000 servers: rendered", unit: "ms", drover: fullMs, limit: 500 },
    { what: "one app changed, median of 100", unit: "ms", drover: quantile(changes, 0.5), limit: 20 },
  ];
}

/** Measures from Marathon's event until the replacement server responds. */
async function newServers(slave: SmallSlave): Promise<Measured[]> {
  const servers = [await slave.startTask("even"), await slave.startTask("odd")];
  const others = manyApps(99, 2);
  const agent = new Agent({ keepAlive: true });
  const appWith = (address = "") => [testApp("/web", 10_001, [address]), ...others];
  slave.marathons[0].change(appWith(servers[0]));
  await waitFor("the apps", async () => (await slave.get("web")).body === "even", 60_000);
  const times: number[] = [];
  for (let n = 1; n <= 200; n++) {
    const wanted = n % 2 === 0 ? "even" : "odd";
    const startMs = performance.now();
    slave.marathons[0].change(appWith(servers[n % 2]), "/web");
    while ((await slave.get("web", { agent })).body !== wanted) await pause(1);
    times.push(performance.now() - startMs);
    // Waits until the old server is removed, so that the next round does not start with it.
    await waitFor("the former server to go", async () => {
      const answers = await Promise.all([0, 1, 2].map(() => slave.get("web", { agent })));
      return answers.every(({ body }) => body === wanted);
    });
  }
  agent.destroy();
  return [
    { what: "100 apps: event to new server, median", unit: "ms", drover: quantile(times, 0.5) },
    { what: "  p99", unit: "ms", drover: quantile(times, 0.99), limit: 50 },
  ];
}

/** Measures how fast the route controller and HAProxy apply changes. */
export async function routes(): Promise<number> {
  const rows = await rendering();
  const slave = new SmallSlave();
  try {
    await slave.start();
    rows.push(...(await newServers(slave)));
  } finally {
    await slave.stop();
  }
  process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
  return rows.some(missesTarget) ? 1 : 0;
}
