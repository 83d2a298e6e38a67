import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { parseDocument } from "yaml";
import { RunningCluster } from "../../cli/cluster/cluster";
import { dockerObjectsOf, runningContainers } from "../../test/cluster/support/engine";
import type { Checkout } from "../../test/upgrade/support/checkout";
import { commandStartSeconds } from "../app-start";
import { totalMb } from "../memory";
import { median, seconds } from "../timing";
import type { RowName } from "./rows";

/** A copy of `local` that can run beside it. It exists only in the benchmark's checkouts. */
export const stack = "bench";

const ownSettings = {
  domain: `${stack}.drover.localhost`,
  network: { subnet: "10.97.0.0/24" },
  frontDoor: { httpPort: 9380, httpsPort: 9381 },
};

const app = "demo-nginx";

/** How long a cluster idles before its memory is read. */
const idleMs = 15_000;

/** Runs of each short command, after one that fills the caches. */
const shortRuns = 7;

/** One turn of one version. */
export interface Turn {
  checkout: Checkout;
  wants: (row: RowName) => boolean;
  record: (row: RowName, figure: number) => void;
  signal: AbortSignal;
}

/** Creates a cluster, measures the wanted rows on it, and destroys it. A figure counts only once its result is checked. */
export async function measureLifeCycle(turn: Turn): Promise<void> {
  const { checkout, wants, record, signal } = turn;
  const drover = (...args: string[]) => checkout.run("./drover", [...args, "-e", stack]);
  const measure = async (row: RowName, args: string[], check?: () => Promise<void>) => {
    const figure = await seconds(() => drover(...args));
    await check?.();
    if (wants(row)) record(row, figure);
  };
  const slaves = copyLocal(checkout);
  await checkout.run("./drover", ["setup", "--for", stack]);
  // Compiles the program, as an earlier `up` would have.
  await drover("preview");

  await measure("up", ["up"], () => assertHealthy(checkout, slaves));
  const containers = await runningContainers(stack);
  if (wants("up-unchanged")) {
    await measure("up-unchanged", ["up"], async () => {
      if (!isDeepStrictEqual(await runningContainers(stack), containers)) throw new Error("up restarted a machine");
    });
  }
  if (wants("preview")) await measure("preview", ["preview", "--expect-no-changes"]);
  if (wants("memory")) {
    await delay(idleMs, undefined, { signal });
    record("memory", await totalMb(stack));
  }

  await measureTaskStarts(turn);
  await drover("deploy", `apps/${app}/app.json`);
  await measureShortCommands(turn, drover);

  if (wants("add-slave")) {
    configure(checkout, { slaves: String(slaves + 1) });
    await measure("add-slave", ["up"], () => assertHealthy(checkout, slaves + 1));
    configure(checkout, { slaves: String(slaves) });
    if (wants("down")) await drover("up");
  }
  await measure("down", ["down", "--yes"], async () => {
    const left = await dockerObjectsOf(stack);
    if (left.length > 0) throw new Error(`down left ${left.join(", ")}`);
  });
}

async function measureTaskStarts({ checkout, wants, record }: Turn) {
  const counts = ([1, 20, 100] as const).filter((count) => wants(`start-${count}`));
  if (counts.length === 0) return;
  const outputs = await checkout.pulumi("stack", "output", "--json", "--show-secrets", "-s", stack);
  const cluster = new RunningCluster(stack, JSON.parse(outputs));
  for (const count of counts) record(`start-${count}`, await commandStartSeconds(cluster, count));
}

async function measureShortCommands({ wants, record }: Turn, drover: (...args: string[]) => Promise<string>) {
  const commands = [
    { row: "status", args: ["status"], expected: /: healthy$/m },
    { row: "apps", args: ["apps"], expected: new RegExp(`^${app} +2 +2 +2 `, "m") },
    { row: "logs", args: ["logs", app], expected: /^slave-\d+\/\w+ +\| /m },
  ] as const;
  for (const { row, args, expected } of commands.filter(({ row }) => wants(row))) {
    const run = async () => {
      const printed = await drover(...args);
      if (!expected.test(printed)) throw new Error(`the output of ${row} does not match ${expected}:\n${printed}`);
    };
    await run();
    const figures: number[] = [];
    while (figures.length < shortRuns) figures.push(await seconds(run));
    record(row, median(figures));
  }
}

const environmentFile = (checkout: Checkout, name: string) => checkout.path("stacks", `Pulumi.${name}.yaml`);

/** Writes the environment file from this version's own `local`. @returns its number of slaves */
function copyLocal(checkout: Checkout): number {
  const local = parseDocument(readFileSync(environmentFile(checkout, "local"), "utf8"));
  local.delete("encryptionsalt");
  writeFileSync(environmentFile(checkout, stack), local.toString());
  configure(checkout, ownSettings);
  return Number(local.getIn(["config", "drover:slaves"]));
}

function configure(checkout: Checkout, settings: Readonly<Record<string, unknown>>): void {
  const file = environmentFile(checkout, stack);
  const document = parseDocument(readFileSync(file, "utf8"));
  for (const [key, value] of Object.entries(settings)) document.setIn(["config", `drover:${key}`], value);
  writeFileSync(file, document.toString());
}

/** Does not wait: an update that returns before its cluster works would be fast for the wrong reason. */
async function assertHealthy(checkout: Checkout, slaves: number): Promise<void> {
  const printed = await checkout.run("./drover", ["status", stack, "--timeout", "30"]);
  if (!printed.includes(`${slaves} of ${slaves} active`)) throw new Error(`expected ${slaves} slaves:\n${printed}`);
}
