import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { configFile } from "../cli/pulumi/stack";
import { setUpPulumi } from "../cli/setup";
import { say } from "../cli/terminal/progress";
import { Project } from "../test/engine/support/project";
import { computer } from "./computer";
import { residentMb } from "./resident";
import { type Measured, missesTarget, renderTable } from "./table";

const [few, many] = [100, 1000];
const sampleIntervalMs = 250;

/** Compares previews of 100 and 1,000 new slaves on OpenStack, with mock providers. Costs must grow no faster than the slaves. */
export async function planScale(): Promise<number> {
  await setUpPulumi();
  const [small, large] = [await preview(few), await preview(many)];
  const rows: Measured[] = [
    { what: `time, ${few} slaves`, unit: "s", drover: small.seconds },
    { what: `time, ${many} slaves`, unit: "s", drover: large.seconds },
    { what: "  ratio", unit: "times", drover: large.seconds / small.seconds, limit: many / few },
    { what: `peak memory, ${few} slaves`, unit: "MB", drover: small.peakMb },
    { what: `peak memory, ${many} slaves`, unit: "MB", drover: large.peakMb },
    { what: "  ratio", unit: "times", drover: large.peakMb / small.peakMb, limit: many / few },
  ];
  process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
  return rows.some(missesTarget) ? 1 : 0;
}

async function preview(slaves: number): Promise<{ seconds: number; peakMb: number }> {
  say(`bench: previewing ${slaves} slaves`);
  const { config } = parse(readFileSync(configFile("openstack"), "utf8")) as { config: Record<string, object> };
  const policy = { ...config["drover:policy"], maximumSlaves: many };
  const settings = { ...config, "drover:slaves": slaves, "drover:policy": policy };
  const project = await Project.make("openstack", settings, join(__dirname, "..", "index.ts"));
  let peakMb = 0;
  const sampler = setInterval(() => {
    peakMb = Math.max(peakMb, descendantsMb(process.pid));
  }, sampleIntervalMs);
  try {
    const { ok, output, seconds } = await project.run("preview");
    if (!ok || !output.includes(`slave-${String(slaves - 1).padStart(3, "0")}-config`)) {
      throw new Error(`the preview failed, or lacks the last slave's configuration:\n${output.slice(-2000)}`);
    }
    return { seconds, peakMb };
  } finally {
    clearInterval(sampler);
    project.remove();
  }
}

/** The resident memory of Pulumi, the program and the plugins together. */
function descendantsMb(pid: number): number {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((task) =>
      readFileSync(`/proc/${pid}/task/${task}/children`, "utf8"),
    );
    const children = lists.join("").split(" ").filter(Boolean).map(Number);
    return children.reduce((sum, child) => sum + (residentMb(child) || 0) + descendantsMb(child), 0);
  } catch {
    // A process has exited meanwhile.
    return 0;
  }
}
