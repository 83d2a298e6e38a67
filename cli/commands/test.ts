import { existsSync, readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import type { Command } from "commander";
import { examples, exitsWith } from "../command-line";
import { setUp } from "../setup";
import { root, stateDir } from "../system/paths";
import { say } from "../system/progress";
import { pulumiEnv, toolPath } from "../system/pulumi-env";
import { runInTerminal } from "../system/terminal";

/** What vitest's JSON report says of a run. */
interface Report {
  numPassedTests: number;
  testResults: {
    name: string;
    status: string;
    message: string;
    assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
  }[];
}

/** What a run counts: how many passed, and a line for each that failed. */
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

/** One run of vitest over one of vitest.config.ts's projects. */
async function vitest(project: string, args: readonly string[]): Promise<Result> {
  const file = join(stateDir, `test-${project}.json`);
  rmSync(file, { force: true });
  say(`tests: ${project}`);
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${file}`];
  const code = await runInTerminal(
    join(binaries, "vitest"),
    ["run", "--project", project, "--passWithNoTests=false", ...reporters, ...args],
    { ...pulumiEnv(), PATH: toolPath() },
  );
  if (!existsSync(file)) return { passed: 0, failures: [`${project}: vitest wrote no report`] };
  const report = JSON.parse(readFileSync(file, "utf8")) as Report;
  const failures = failuresOf(report);
  if (code !== 0 && failures.length === 0) failures.push(`${project}: vitest ended with code ${code}`);
  return { passed: report.numPassedTests, failures };
}

export function addTest(drover: Command): void {
  drover
    .command("test")
    .description("Check format, lint and types, then run the tests.")
    .argument("[options...]", "for vitest")
    .option("--all", "also the files *.long.test.ts")
    .option("--only <project>", "of vitest.config.mts, with all its files; some run only this way")
    .allowUnknownOption()
    .addHelpText("after", examples("test", "test --all", "test --only workloads"))
    .action(exitsWith(test));
}

async function test(options: readonly string[], { only, all }: { only?: string; all?: boolean }): Promise<number> {
  await setUp();
  // Read by vitest.config.mts: projects do not heed the option --exclude.
  if (!only && !all) process.env.DROVER_TEST_WITHOUT_LONG = "yes";
  const results: Result[] = [];
  const check = async (name: string, command: string, args: readonly string[]) => {
    say(`check: ${name}`);
    const isPassed = (await runInTerminal(join(binaries, command), args)) === 0;
    results.push(isPassed ? { passed: 1, failures: [] } : { passed: 0, failures: [`check: ${name}`] });
  };
  if (!only) {
    await check("format and lint", "biome", ["check", "--error-on-warnings", "."]);
    await check("types", "tsc", ["--noEmit"]);
    await check("types of the console's page", "tsc", ["--noEmit", "-p", "services/console/page"]);
  }
  for (const project of only ? [only] : ["fast", "browser", "engine", "cluster", ...(all ? ["cluster-long"] : [])]) {
    results.push(await vitest(project, options));
  }
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failures = results.flatMap((result) => result.failures);
  process.stdout.write(
    `\n${failures.map((line) => `  ${line}\n`).join("")}${passed} passed, ${failures.length} failed\n`,
  );
  return failures.length === 0 && passed > 0 ? 0 : 1;
}
