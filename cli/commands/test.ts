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
import { type Phase, type Pool, phasesOf, type Selection } from "../testing/phases";
import { counts, failed, type Report, type Result, resultOf } from "../testing/results";

const nameOf = (pool: Pool): string => pool.join("+");

/**
 * Runs projects of vitest.config.mts in one worker pool.
 * @param log a file descriptor. The pool then runs in the background: with a low priority, and its output in that file.
 */
async function vitest(pool: Pool, args: readonly string[], log?: number): Promise<Result> {
  const project = nameOf(pool);
  const file = join(stateDir, `test-${project}.json`);
  rmSync(file, { force: true });
  say(`tests: ${project}${log === undefined ? "" : ", in the background"}`);
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${file}`];
  const projects = pool.flatMap((name) => ["--project", name]);
  const words = ["run", ...projects, "--passWithNoTests=false", ...reporters, ...args];
  const env = { ...pulumiEnv(), PATH: toolPath() };
  const code = await (log === undefined
    ? runInTerminal(npmBinary("vitest"), words, env)
    : runInTerminal("nice", ["-n", "10", npmBinary("vitest"), ...words], env, log));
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

/** Runs a pool, and another in the background. The output of that one follows at the end. */
async function runPhase({ pool, background }: Phase, args: readonly string[]): Promise<Outcome[]> {
  const foreground = timed(nameOf(pool), () => vitest(pool, args));
  if (!background) return [await foreground];
  const name = nameOf(background);
  const file = join(stateDir, `test-${name}.log`);
  const log = openSync(file, "w");
  const outcomes = await Promise.all([foreground, timed(`${name} (background)`, () => vitest(background, args, log))]);
  closeSync(log);
  process.stdout.write(readFileSync(file));
  return outcomes;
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
