import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import { configFile } from "../cli/pulumi/stack";
import { renderTable as renderColumns } from "../cli/terminal/format";
import { say } from "../cli/terminal/progress";
import { imageNames } from "../stacks/settings/services";
import { ensure, until } from "../test/cluster/support/until";
import type { Checkout } from "../test/upgrade/support/checkout";
import { stack, UpgradeCluster } from "../test/upgrade/support/cluster";
import { type Release, releases } from "../test/upgrade/support/releases";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { profileOf, timeUpdate } from "./update-profile";

const baseline = "b46b9ed6";
const targetRatio = 0.3;

/** Marks the changed images. Containers inherit it. */
const label = "drover.benchmark";

const whatChanges = `Each service image gets a new tag, a new id and a small new layer. The machine image, the apps' images
and the patch level stay. The images are built before the clock starts, which times \`drover up\`.`;

/**
 * Times an upgrade of all service images on a cluster like `local`, for the baseline and for the working tree.
 * @param only measures one side, without a ratio
 */
export async function upgrade(only?: "baseline" | "current"): Promise<number> {
  const rows: Measured[] = [];
  // The working tree is first, because it is quicker and more likely to fail.
  const now = only === "baseline" ? undefined : await upgradeSeconds(true);
  const before = only === "current" ? undefined : await upgradeSeconds(false);
  if (now) rows.push({ what: "upgrade, working tree", unit: "s", drover: now });
  if (before) rows.push({ what: `upgrade, ${baseline}`, unit: "s", drover: before });
  if (now && before) rows.push({ what: "  ratio", unit: "times", drover: now / before, limit: targetRatio });
  process.stdout.write(`\n${computer()}\n\n${whatChanges}\n\n${renderTable(rows)}`);
  return rows.some(missesTarget) ? 1 : 0;
}

async function upgradeSeconds(isWorkingTree: boolean): Promise<number> {
  const name = isWorkingTree ? "the working tree" : baseline;
  const release = { ...releases.at(-1), commit: baseline, settings: localSettings() } as Release;
  const cluster = await UpgradeCluster.prepare(release);
  const { checkout } = cluster;
  const drover = (...args: string[]) => checkout.run("./drover", args, { showsProgress: true });
  try {
    if (isWorkingTree) await checkout.pull();
    await cluster.configure({});
    say(`bench: creating a cluster with ${name}`);
    await cluster.up();
    await drover("deploy", "apps/demo-nginx/app.json", "-e", stack);
    const changed = await changeServiceImages(checkout);

    say(`bench: upgrading ${changed.join(", ")} with ${name}`);
    const log = checkout.path(".drover", `update-${stack}.log`);
    const { seconds, lines } = await timeUpdate(log, () => drover("up", stack));
    const pulumiStart = `Pulumi's first output came after ${lines[0]?.seconds.toFixed(0)} s`;
    process.stdout.write(`\n${name}: ${seconds.toFixed(1)} s. ${pulumiStart}.\n\n${renderColumns(profileOf(lines))}`);
    await assertUpgraded(cluster);
    return seconds;
  } finally {
    await cluster.remove();
  }
}

/** The settings of `local`, except those that would conflict with a running `local`. */
function localSettings(): Record<string, unknown> {
  const { config } = parse(readFileSync(configFile("local"), "utf8")) as { config: object };
  const settings = Object.entries(config).map(([key, value]) => [key.replace("drover:", ""), value] as const);
  return Object.fromEntries(settings.filter(([key]) => !["domain", "network", "frontDoor"].includes(key)));
}

/**
 * Adds a layer to every service image and builds them. A new patch level would also change the machine image, which
 * makes the baseline replace its core machines.
 * @returns the names of the changed images
 */
async function changeServiceImages(checkout: Checkout): Promise<string[]> {
  const tags = (): Record<string, string> =>
    JSON.parse(readFileSync(checkout.path(".drover", "images.json"), "utf8")).images;
  const before = tags();
  const services = imageNames.filter((name) => before[name]);
  const files = services.flatMap((name) => ["services", "images"].map((top) => checkout.path(top, name, "Dockerfile")));
  for (const file of files.filter((each) => existsSync(each))) {
    appendFileSync(file, `\nCOPY Dockerfile /usr/share/${label}\nLABEL ${label}=new\n`);
  }
  await checkout.npm("setup", ["--for", stack], { showsProgress: true });
  const changed = Object.entries(tags()).flatMap(([name, tag]) => (tag === before[name] ? [] : [name]));
  if ([...changed].sort().join() !== [...services].sort().join()) {
    throw new Error(`the benchmark must change the images ${services.join(", ")}, but changed ${changed.join(", ")}`);
  }
  return changed;
}

/** An update that skipped a service, or lost the app, would be fast for the wrong reason. */
async function assertUpgraded(cluster: UpgradeCluster): Promise<void> {
  await cluster.readOutputs();
  await until("the new images and the app's two tasks", 120, async () => {
    const containers: string[] = [];
    for (const { hostname } of cluster.outputs.machines) {
      const format = `${hostname} {{.Names}} {{.Image}} {{.Label "${label}"}}`;
      containers.push(...(await cluster.on(hostname, `docker ps --format '${format}'`)).split("\n").filter(Boolean));
    }
    const unchanged = containers.filter((line) => !line.endsWith(" new"));
    ensure(unchanged.length === 2 && unchanged.every((line) => line.includes(" nginx:latest")), unchanged);
    return true;
  });
}
