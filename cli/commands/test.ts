import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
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
import { type Lane, type Phase, type Pool, phasesOf, type Selection } from "../testing/phases";
import { counts, failed, type Report, type Result, resultOf } from "../testing/results";

const nameOf = (pool: Pool): string => pool.join("+");

const secondStateDir = join(stateDir, "second-lane");

const reportFile = (pool: Pool, folder = stateDir): string => join(folder, `test-${nameOf(pool)}.json`);

/** Runs projects of vitest.config.mts in one worker pool. @param log a file descriptor for the output */
function vitest(pool: Pool, { hasLowPriority }: Lane, args: readonly string[], log?: number): Promise<number> {
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${reportFile(pool)}`];
  const projects = pool.flatMap((name) => ["--project", name]);
  const words = ["run", ...projects, "--passWithNoTests=false", ...reporters, ...args];
  const env = { ...pulumiEnv(), PATH: toolPath() };
  return runInTerminal("nice", ["-n", hasLowPriority ? "10" : "0", npmBinary("vitest"), ...words], env, log);
}

/** A process has one state folder, so this starts the command again. */
function withSecondState(pool: Pool, args: readonly string[], log?: number): Promise<number> {
  const unset = process.env.PULUMI_BACKEND_URL === localBackendUrl ? ["-u", "PULUMI_BACKEND_URL"] : [];
  const command = ["./drover", "test", "--only", nameOf(pool), ...args];
  return runInTerminal("env", [...unset, ...command], { DROVER_STATE_DIR: secondStateDir }, log);
}

async function runPool(pool: Pool, lane: Lane, args: readonly string[], log?: number): Promise<Result> {
  const project = nameOf(pool);
  const file = reportFile(pool, lane.hasOwnState ? secondStateDir : stateDir);
  rmSync(file, { force: true });
  const code = await (lane.hasOwnState ? withSecondState(pool, args, log) : vitest(pool, lane, args, log));
  if (!existsSync(file)) return failed(`${project}: vitest wrote no report`);
  const result = resultOf(JSON.parse(readFileSync(file, "utf8")) as Report);
  if (code !== 0 && result.failures.length === 0) result.failures.push(`${project}: vitest exited with code ${code}`);
  return result;
}

interface Outcome {
  result: Result;
  /** Its line in the summary. */
  row: string;
}

/** Never rejects, so that no failure keeps the later phases from running. */
async function timed(name: string, run: () => Promise<Result>): Promise<Outcome> {
  const startedMs = Date.now();
  const result = await run().catch((error: Error) => failed(`${name}: ${error.message}`));
  const minutes = ((Date.now() - startedMs) / 60_000).toFixed(1);
  return { result, row: `${name}: ${counts([result])}, in ${minutes} min\n` };
}

/** @param logFile receives the output instead of the terminal */
async function runLane(lane: Lane, args: readonly string[], logFile?: string): Promise<Outcome[]> {
  const log = logFile ? openSync(logFile, "w") : undefined;
  const outcomes: Outcome[] = [];
  for (const pool of lane.pools) {
    say(`tests: ${nameOf(pool)}${logFile ? `, in the background: see ${logFile}` : ""}`);
    outcomes.push(
      await timed(`${nameOf(pool)}${logFile ? " (background)" : ""}`, () => runPool(pool, lane, args, log)),
    );
  }
  if (log !== undefined) closeSync(log);
  return outcomes;
}

/** The first lane has the terminal. The output of the others follows at the end. */
async function runPhase(lanes: Phase, args: readonly string[]): Promise<Outcome[]> {
  const logs = lanes.map((_, index) => (index === 0 ? undefined : join(stateDir, `test-lane-${index + 1}.log`)));
  const outcomes = await Promise.all(lanes.map((lane, index) => runLane(lane, args, logs[index])));
  for (const file of logs) if (file) process.stdout.write(readFileSync(file));
  return outcomes.flat();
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

async function test(options: readonly string[], selection: Selection): Promise<number> {
  requireCheckout("test");
  const { only, long } = selection;
  // Tests must not create stacks in the backend of a `pulumi login` or of backend.url.
  usersVariables().PULUMI_BACKEND_URL ??= localBackendUrl;
  // Unit tests need neither Docker nor Pulumi.
  if (only === "unit") mkdirSync(stateDir, { recursive: true });
  else await setUp();
  const outcomes = only || long ? [] : [await timed("checks", checks)];
  for (const phase of phasesOf(selection)) outcomes.push(...(await runPhase(phase, options)));
  if (outcomes.length > 1) process.stdout.write(`\n${outcomes.map(({ row }) => row).join("")}`);
  const results = outcomes.map(({ result }) => result);
  const failures = results.flatMap((result) => result.failures);
  process.stdout.write(`\n${failures.map((line) => `  ${line}\n`).join("")}${counts(results)}\n`);
  return failures.length === 0 && results.some(({ passed }) => passed > 0) ? 0 : 1;
}
