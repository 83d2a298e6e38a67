import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { parseDocument } from "yaml";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { configFile, stackExists } from "../cli/pulumi/stack";
import { renderTable } from "../cli/terminal/format";
import { run, succeeded } from "../test/cluster/support/cli";
import { demoNginxFile } from "../test/cluster/support/local";
import { startMs } from "./app-start";
import { computer } from "./computer";
import { median } from "./timing";

/** Two environments, because `internalAuth` cannot be switched on an existing cluster. */
const stacks = { off: "secure-off", on: "secure" };
const clients = 8;
const roundMs = 2_000;
const rounds = 7;

const drover = (...words: string[]) => succeeded(run("./drover", words, { timeoutSeconds: 900 }));

/** Responses per second, with closed-loop clients. */
async function perSecond(ask: () => Promise<unknown>): Promise<number> {
  const end = performance.now() + roundMs;
  let answered = 0;
  const client = async () => {
    for (; performance.now() < end; answered++) await ask();
  };
  await Promise.all(Array.from({ length: clients }, client));
  return (answered * 1000) / roundMs;
}

async function page(cluster: RunningCluster): Promise<void> {
  const { status } = await cluster.getPublic(cluster.outputs.endpoints.frontDoor?.replace("//", "//demo-nginx.") ?? "");
  if (status !== 200) throw new Error(`demo-nginx returned HTTP ${status}`);
}

/** One sample of each figure, through the load balancer of a cluster that runs demo-nginx. */
const figures: Record<string, (cluster: RunningCluster, round: number) => Promise<number>> = {
  "an app's page, requests/s": (cluster) => perSecond(() => page(cluster)),
  "Marathon's apps, requests/s": (cluster) => perSecond(() => cluster.marathon.apps()),
  "Mesos' state, requests/s": (cluster) => perSecond(() => cluster.request("mesos", "/state-summary")),
  "a task starts, ms": (cluster, round) => startMs(cluster, { id: `/bench-one-${round}` }),
  "20 tasks start, ms": (cluster, round) => startMs(cluster, { id: `/bench-twenty-${round}`, instances: 20 }),
};

const sorted = (values: readonly number[]) => [...values].sort((a, b) => a - b);

/** Alternates between the clusters, so that background load affects both equally. */
async function compare(off: RunningCluster, on: RunningCluster): Promise<string[][]> {
  const rows: string[][] = [];
  for (const [what, measure] of Object.entries(figures)) {
    const pairs: [number, number][] = [];
    for (let round = 0; round <= rounds; round++) pairs.push([await measure(off, round), await measure(on, round)]);
    // The first round is a warm-up.
    const counted = pairs.slice(1);
    const ratios = sorted(counted.map(([without, withIt]) => withIt / without));
    const sides = [0, 1].map((side) => median(counted.map((pair) => pair[side] ?? 0)).toFixed(0));
    rows.push([what, ...sides, median(ratios).toFixed(2), `${ratios[0]?.toFixed(2)} to ${ratios.at(-1)?.toFixed(2)}`]);
  }
  return rows;
}

function writeCopy(): void {
  const copy = parseDocument(readFileSync(configFile(stacks.on), "utf8"));
  copy.setIn(["config", "drover:internalAuth"], "false");
  copy.setIn(["config", "drover:domain"], `${stacks.off}.drover.localhost`);
  copy.setIn(["config", "drover:network"], { subnet: "10.89.0.0/24" });
  copy.setIn(["config", "drover:frontDoor"], { httpPort: 8489, httpsPort: 8889 });
  writeFileSync(configFile(stacks.off), copy.toString());
}

/** Measures the cost of `drover:internalAuth`. */
export async function internalAuth(): Promise<number> {
  await drover("setup");
  if (await stackExists(stacks.on))
    throw new Error(`${stacks.on} exists, but this benchmark creates it: run \`drover down ${stacks.on}\` first`);
  writeCopy();
  try {
    for (const stack of Object.values(stacks)) {
      await drover("up", stack);
      await drover("deploy", demoNginxFile, "-e", stack);
    }
    const rows = await withCluster(stacks.off, (off) => withCluster(stacks.on, (on) => compare(off, on)));
    const head = ["", "off", "on", "on / off", `in ${rounds} rounds`];
    process.stdout.write(`\n${computer()}\n\n${renderTable([head, ...rows])}`);
    return 0;
  } finally {
    for (const stack of Object.values(stacks)) await drover("down", stack, "--yes");
    rmSync(configFile(stacks.off));
  }
}
