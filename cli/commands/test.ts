import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { examples, exitsWith } from "../command-line";
import { requireCheckout, stateDir } from "../host/paths";
import { localBackendUrl, usersVariables } from "../pulumi/backend";
import { pulumiEnv, toolPath } from "../pulumi/pulumi-env";
import { setUp } from "../setup";
import { say } from "../terminal/progress";
import { runInTerminal } from "../terminal/run";
import { checks, npmBinary } from "../testing/checks";
import { counts, failed, type Report, type Result, resultOf } from "../testing/results";

/** Runs projects of vitest.config.mts in one worker pool. */
async function vitest(projects: readonly string[], args: readonly string[]): Promise<Result> {
  const project = projects.join("+");
  const file = join(stateDir, `test-${project}.json`);
  rmSync(file, { force: true });
  say(`tests: ${project}`);
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${file}`];
  const code = await runInTerminal(
    npmBinary("vitest"),
    ["run", ...projects.flatMap((name) => ["--project", name]), "--passWithNoTests=false", ...reporters, ...args],
    { ...pulumiEnv(), PATH: toolPath() },
  );
  if (!existsSync(file)) return failed(`${project}: vitest wrote no report`);
  const result = resultOf(JSON.parse(readFileSync(file, "utf8")) as Report);
  if (code !== 0 && result.failures.length === 0) result.failures.push(`${project}: vitest exited with code ${code}`);
  return result;
}

type Phase = [name: string, run: () => Promise<Result>];

/** The projects of each tier. Those joined by "+" share a worker pool, so that no core idles behind one slow file. */
const standardTier = ["unit", "engine+integration", "browser", "cluster"];
const longFiles = ["long", "cluster-long"];
const longTier = [...longFiles, "upgrade", "workloads", "faults", "openstack"];

interface TestOptions {
  only?: string;
  all?: boolean;
  long?: boolean;
}

function projectsOf({ only, all, long }: TestOptions): string[] {
  // Release 0.1.0 had these three in one project.
  if (only === "fast") return ["unit", "integration", "long"];
  if (only) return [only];
  return long ? longTier : [...standardTier, ...(all ? longFiles : [])];
}

export function addTest(drover: Command): void {
  drover
    .command("test")
    .description("Lint, type-check and run the tests")
    .argument("[options...]", "passed to vitest")
    .option("--all", "also run the *.long.test.ts files")
    .option("--long", "run the long tier instead: everything that `npm test` omits")
    .option("--only <project>", "run one project of vitest.config.mts")
    .allowUnknownOption()
    .addHelpText("after", examples("test", "test --only unit", "test --long"))
    .action(exitsWith(test));
}

async function test(options: readonly string[], selection: TestOptions): Promise<number> {
  requireCheckout("test");
  const { only, long } = selection;
  // Tests must not create stacks in the backend of a `pulumi login` or of backend.url.
  usersVariables().PULUMI_BACKEND_URL ??= localBackendUrl;
  // Unit tests need neither Docker nor Pulumi.
  if (only === "unit") mkdirSync(stateDir, { recursive: true });
  else await setUp();
  const phases = projectsOf(selection).map((name): Phase => [name, () => vitest(name.split("+"), options)]);
  if (!only && !long) phases.unshift(["checks", checks]);
  const results: Result[] = [];
  const rows: string[] = [];
  for (const [name, run] of phases) {
    const startedMs = Date.now();
    // No failure keeps the later phases from running.
    const result = await run().catch((error: Error) => failed(`${name}: ${error.message}`));
    const minutes = ((Date.now() - startedMs) / 60_000).toFixed(1);
    rows.push(`${name}: ${counts([result])}, in ${minutes} min\n`);
    results.push(result);
  }
  if (rows.length > 1) process.stdout.write(`\n${rows.join("")}`);
  const failures = results.flatMap((result) => result.failures);
  process.stdout.write(`\n${failures.map((line) => `  ${line}\n`).join("")}${counts(results)}\n`);
  return failures.length === 0 && results.some(({ passed }) => passed > 0) ? 0 : 1;
}
