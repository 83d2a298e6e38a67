import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exec, tryExec } from "../cli/host/exec";
import { root } from "../cli/host/paths";
import { outputs, pulumi } from "../cli/pulumi/stack";
import { setUp } from "../cli/setup";
import { say } from "../cli/terminal/progress";
import { computer } from "./computer";
import { type StateResource, writePlainInputs } from "./plain-inputs";
import { type Measured, missesTarget, renderTable } from "./table";
import { median, seconds } from "./timing";

const stack = "local";
const timeoutMs = 10 * 60_000;

/** The highest acceptable ratios. */
const targets = { help: 3, unchangedUp: 1.2, warmUp: 1.3, down: 2 };

type Work = () => Promise<unknown>;
type Pair = [drover: number, baseline: number];

const drover = (...args: string[]) => exec(join(root, "drover"), args, { cwd: root, timeoutMs });

/** The medians of two commands. They alternate, so that a change of the host's load affects both. */
async function compare(what: string, runs: number, ours: Work, baseline: Work): Promise<Pair> {
  say(`bench: ${what}`);
  const times: Pair[] = [];
  for (let run = 0; run < runs; run++) times.push([await seconds(ours), await seconds(baseline)]);
  return [median(times.map(([time]) => time)), median(times.map(([, time]) => time))];
}

function rows(what: string, baseline: string, [ours, theirs]: Pair, limit: number): Measured[] {
  const [unit, factor] = ours < 1 ? (["ms", 1000] as const) : (["s", 1] as const);
  return [
    { what, unit, drover: ours * factor },
    { what: `  ${baseline}`, unit, drover: theirs * factor },
    { what: "  ratio", unit: "times", drover: ours / theirs, limit },
  ];
}

async function measureCluster(folder: string): Promise<Measured[]> {
  const plain = (command: string) => exec(join(__dirname, "plain.sh"), [command, folder], { timeoutMs });
  const pulumiUp = () => pulumi(["up", "--yes", "--skip-preview", "-s", stack], { timeoutMs });
  say("bench: drover up");
  const up = await seconds(() => drover("up", stack));
  const unchanged = await compare("updates without changes", 5, () => drover("up", stack), pulumiUp);
  const exported = await pulumi(["stack", "export", "--show-secrets", "-s", stack]);
  const { deployment } = JSON.parse(exported) as { deployment: { resources: StateResource[] } };
  await writePlainInputs(folder, deployment.resources, await outputs(stack));
  say("bench: drover down");
  const down = await seconds(() => drover("down", stack, "--yes"));
  say("bench: the plain script");
  const plainUp = await seconds(() => plain("up"));
  const plainDown = await seconds(() => plain("down"));
  return [
    ...rows("drover up, no changes", "pulumi up", unchanged, targets.unchangedUp),
    ...rows("drover up, images built", "plain script", [up, plainUp], targets.warmUp),
    ...rows("drover down", "plain script", [down, plainDown], targets.down),
  ];
}

/** Measures what the `drover` command costs over Node.js, Pulumi and a shell script. `local` must be down. */
export async function overhead(): Promise<number> {
  await setUp();
  if (await tryExec("docker", ["network", "inspect", `drover-${stack}-network`])) {
    throw new Error(`this benchmark creates and destroys ${stack}, which is running. Run: drover down ${stack}`);
  }
  const node = () => exec(process.execPath, ["-e", "0"], { timeoutMs });
  const result = rows(
    "drover --help",
    "node -e 0",
    await compare("help", 21, () => drover("--help"), node),
    targets.help,
  );
  const folder = mkdtempSync(join(tmpdir(), "drover-bench-"));
  try {
    result.push(...(await measureCluster(folder)));
  } finally {
    // This also removes what the script left behind, which has the stack's label.
    await drover("down", stack, "--yes").finally(() => rmSync(folder, { recursive: true }));
  }
  process.stdout.write(`\n${computer()}\n\n${renderTable(result)}`);
  return result.some(missesTarget) ? 1 : 0;
}
