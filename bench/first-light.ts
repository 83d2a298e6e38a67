import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exec, tryExec } from "../cli/host/exec";
import { root } from "../cli/host/paths";
import { configFile, outputs, pulumi, stackExists } from "../cli/pulumi/stack";
import { setUp } from "../cli/setup";
import { say } from "../cli/terminal/progress";
import { computer } from "./computer";
import { totalMb } from "./memory";
import { type StateResource, writePlainInputs } from "./plain-inputs";
import { type Measured, missesTarget, renderTable } from "./table";
import { seconds } from "./timing";

const stack = "local";

/** The targets. */
const limits = {
  readySeconds: 40,
  readyRatio: 1.15,
  unchangedUpSeconds: 4,
  scaleOutSeconds: 12,
  downSeconds: 15,
  memoryMb: 1400,
};

/** Timeout of one measured command. */
const commandTimeoutMs = 10 * 60_000;

function timed(what: string, work: () => Promise<unknown>): Promise<number> {
  say(`bench: ${what}`);
  return seconds(work);
}

const npm = (...args: string[]) =>
  exec("npm", ["run", "--silent", ...args], { cwd: root, timeoutMs: commandTimeoutMs });
const pulumiUp = () => pulumi(["up", "--yes", "--skip-preview", "-s", stack], { timeoutMs: commandTimeoutMs });
const plain = (command: string, folder: string) =>
  exec(join(__dirname, "plain.sh"), [command, folder], { timeoutMs: commandTimeoutMs });

/** Measures the stack's life cycle, and writes the inputs of plain.sh into the folder. */
async function measureDrover(folder: string) {
  const config = readFileSync(configFile(stack), "utf8");
  try {
    const ready = await timed("up, images built", () => npm("up"));
    const unchangedUp = await timed("up, no changes", pulumiUp);
    const memory = await totalMb(stack);
    const exported = await pulumi(["stack", "export", "--show-secrets", "-s", stack]);
    const { deployment } = JSON.parse(exported) as { deployment: { resources: StateResource[] } };
    const values = await outputs(stack);
    await writePlainInputs(folder, deployment.resources, values);
    const slaves = values.machines.filter(({ role }) => role === "slave").length;
    await pulumi(["config", "set", "slaves", String(slaves + 1), "-s", stack]);
    const scaleOut = await timed("add a slave", pulumiUp);
    await pulumi(["config", "set", "slaves", String(slaves), "-s", stack]);
    const scaleIn = await timed("remove a slave", pulumiUp);
    return {
      ready,
      unchangedUp,
      memory,
      scaleOut,
      scaleIn,
      down: await timed("down", () => npm("down", "--", "--yes")),
    };
  } finally {
    await npm("down", "--", "--yes");
    writeFileSync(configFile(stack), config);
  }
}

/** Measures the same cluster created by a shell script. */
async function measurePlain(folder: string) {
  try {
    const ready = await timed("plain script: up", () => plain("up", folder));
    const memory = await totalMb(stack);
    return { ready, memory, down: await timed("plain script: down", () => plain("down", folder)) };
  } catch (error) {
    await plain("down", folder).catch(() => {});
    throw error;
  } finally {
    // Anything that the script left behind has the stack's label.
    await npm("down", "--", "--yes");
  }
}

/**
 * Compares the life cycle of `local` with a shell script that creates the same containers.
 * The stack must be down before, and is down afterwards.
 */
export async function firstLight(): Promise<number> {
  await setUp();
  if ((await stackExists(stack)) || (await tryExec("docker", ["network", "inspect", `drover-${stack}-network`]))) {
    throw new Error(
      `${stack} is running, but this benchmark creates and deletes it: run \`drover down ${stack}\` first`,
    );
  }
  const setUpAgain = await timed("set-up, no changes", () => npm("setup"));
  const folder = mkdtempSync(join(tmpdir(), "drover-bench-"));
  try {
    const drover = await measureDrover(folder);
    const script = await measurePlain(folder);
    const row = (what: string, ours: number, baseline?: number, limit?: number): Measured => {
      return { what, unit: what.startsWith("memory") ? "MB" : "s", drover: ours, plain: baseline, limit };
    };
    const rows: Measured[] = [
      row("set-up, no changes", setUpAgain),
      row("up, images built", drover.ready, script.ready, limits.readySeconds),
      {
        what: "  ratio to the script",
        unit: "times",
        drover: drover.ready / script.ready,
        limit: limits.readyRatio,
      },
      row("up, no changes", drover.unchangedUp, undefined, limits.unchangedUpSeconds),
      row("add a slave", drover.scaleOut, undefined, limits.scaleOutSeconds),
      row("remove a slave", drover.scaleIn),
      row("down", drover.down, script.down, limits.downSeconds),
      row("memory of the machines", drover.memory, script.memory, limits.memoryMb),
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
