import type { Command } from "commander";
import { withCluster } from "../cluster/cluster";
import { environmentArgument, examples, exitCodes, exitsWith } from "../command-line";
import { stackEnvironment } from "../pulumi/stack";
import { renderFindings } from "../terminal/format";
import { say } from "../terminal/progress";
import { cleanUp } from "../verify/clean-up";
import { SmokeTest } from "../verify/smoke-test";

export function addVerify(drover: Command): void {
  drover
    .command("verify")
    .description(
      "Run a smoke test: deploy an app, reach it by name and by port, check that its data persists, run a job, and clean up. Exits with 1 if a step fails.",
    )
    .addArgument(environmentArgument())
    .option("--json", "print JSON: each step's name, ok, seconds, and error or null")
    .addHelpText("after", examples("verify", "verify ci --json"))
    .action(exitsWith(verify));
}

/** A step in the output of `drover verify --json`. */
interface StepReport {
  name: string;
  ok: boolean;
  seconds: number;
  error: string | null;
}

export async function verify(environment: string, { json = false }: { json?: boolean }): Promise<number> {
  const steps: StepReport[] = [];
  // With --json, standard output carries only the final list.
  const lines = json ? process.stderr : process.stdout;
  const step = async (name: string, work: () => Promise<string>): Promise<boolean> => {
    const started = Date.now();
    const { ok, text } = await work().then(
      (text) => ({ ok: true, text: text }),
      ({ message }: Error) => ({ ok: false, text: message }),
    );
    lines.write(renderFindings([{ what: name, ok, text }], "by name".length));
    steps.push({ name, ok, seconds: (Date.now() - started) / 1000, error: ok ? null : text });
    return ok;
  };
  await withCluster(environment, async (cluster) => {
    say(`${environment}: removing leftovers of an earlier run`);
    await cleanUp(cluster);
    const test = new SmokeTest(cluster, stackEnvironment(environment), say);
    if (await step("app", () => test.deploy())) {
      await step("by name", () => test.byName());
      await step("by port", () => test.byPort());
      await step("data", () => test.keepData());
    }
    await step("job", () => test.runJob());
    await step("end", () => cleanUp(cluster).then(() => "cleaned up"));
  });
  if (json) process.stdout.write(`${JSON.stringify(steps, null, 2)}\n`);
  return steps.every(({ ok }) => ok) ? 0 : exitCodes.failed;
}
