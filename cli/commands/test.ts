import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import type { Command } from "commander";
import { examples, exitsWith } from "../command-line";
import { requireCheckout, root, stateDir } from "../host/paths";
import { localBackendUrl, usersVariables } from "../pulumi/backend";
import { pulumiEnv, toolPath } from "../pulumi/pulumi-env";
import { setUp } from "../setup";
import { say } from "../terminal/progress";
import { runInTerminal } from "../terminal/run";

/** The fields of vitest's JSON report that are read here. */
interface Report {
  numPassedTests: number;
  testResults: {
    name: string;
    status: string;
    message: string;
    assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
  }[];
}

/** The number of passed tests, and a line for each failure. */
interface Result {
  passed: number;
  failures: string[];
}

/** A line for each test that failed, and for each file that failed outside its tests. */
function failuresOf({ testResults }: Report): string[] {
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(root, name);
    const failed = assertionResults.filter((test) => test.status === "failed");
    if (failed.length === 0) return status === "failed" ? [`${file}: ${message}`] : [];
    return failed.map(({ fullName, failureMessages }) => `${file}: ${fullName}: ${failureMessages[0]?.split("\n")[0]}`);
  });
}

const binaries = join(root, "node_modules", ".bin");

/** Runs projects of vitest.config.mts in one worker pool. */
async function vitest(projects: readonly string[], args: readonly string[]): Promise<Result> {
  const project = projects.join("+");
  const file = join(stateDir, `test-${project}.json`);
  rmSync(file, { force: true });
  say(`tests: ${project}`);
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${file}`];
  const code = await runInTerminal(
    join(binaries, "vitest"),
    ["run", ...projects.flatMap((name) => ["--project", name]), "--passWithNoTests=false", ...reporters, ...args],
    { ...pulumiEnv(), PATH: toolPath() },
  );
  if (!existsSync(file)) return { passed: 0, failures: [`${project}: vitest wrote no report`] };
  const report = JSON.parse(readFileSync(file, "utf8")) as Report;
  const failures = failuresOf(report);
  if (code !== 0 && failures.length === 0) failures.push(`${project}: vitest exited with code ${code}`);
  return { passed: report.numPassedTests, failures };
}

/** Lints and type-checks. The commands run at once, because the compiler uses only one core. */
async function checks(): Promise<Result> {
  const commands = {
    "format and lint": ["biome", "check", "--error-on-warnings", "."],
    types: ["tsc", "--noEmit"],
    "types of the console's page": ["tsc", "--noEmit", "-p", "services/console/page"],
  };
  const running = Object.entries(commands).map(async ([name, [command = "", ...args]]) => {
    say(`check: ${name}`);
    return (await runInTerminal(join(binaries, command), args)) === 0 ? [] : [`check: ${name}`];
  });
  const failures = (await Promise.all(running)).flat();
  return { passed: running.length - failures.length, failures };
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
    const result = await run().catch((error: Error) => ({ passed: 0, failures: [`${name}: ${error.message}`] }));
    const minutes = ((Date.now() - startedMs) / 60_000).toFixed(1);
    rows.push(`${name}: ${result.passed} passed, ${result.failures.length} failed, in ${minutes} min\n`);
    results.push(result);
  }
  if (rows.length > 1) process.stdout.write(`\n${rows.join("")}`);
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failures = results.flatMap((result) => result.failures);
  process.stdout.write(
    `\n${failures.map((line) => `  ${line}\n`).join("")}${passed} passed, ${failures.length} failed\n`,
  );
  return failures.length === 0 && passed > 0 ? 0 : 1;
}
