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
      "Try a cluster: deploy an app, reach it by name and by port, keep data, run a job, and remove all of it again: 1 when something fails.",
    )
    .addArgument(environmentArgument())
    .option("--json", "for programs: each step's name, ok, seconds, and error or null")
    .addHelpText("after", examples("verify", "verify ci --json"))
    .action(exitsWith(verify));
}

/** What `drover verify --json` tells of a step. */
interface StepReport {
  name: string;
  ok: boolean;
  seconds: number;
  /** What went wrong, or null. */
  error: string | null;
}

async function verify(environment: string, { json = false }: { json?: boolean }): Promise<number> {
  const { sharedVolume } = stackEnvironment(environment);
  const steps: StepReport[] = [];
  // Programs get the whole list at the end; people see how far it is.
  const lines = json ? process.stderr : process.stdout;
  const step = async (name: string, work: () => Promise<string>): Promise<boolean> => {
    const started = Date.now();
    const { ok, text } = await work().then(
      (seen) => ({ ok: true, text: seen }),
      ({ message }: Error) => ({ ok: false, text: message }),
    );
    lines.write(renderFindings([{ what: name, ok, text }], "by name".length));
    steps.push({ name, ok, seconds: (Date.now() - started) / 1000, error: ok ? null : text });
    return ok;
  };
  await withCluster(environment, async (cluster) => {
    say(`${environment}: removing what an earlier run may have left`);
    await cleanUp(cluster);
    const trial = new SmokeTest(cluster, sharedVolume.enabled);
    if (await step("app", () => trial.deploy())) {
      await step("by name", () => trial.byName());
      await step("by port", () => trial.byPort());
      await step("data", () => trial.keepData());
    }
    await step("job", () => trial.runJob());
    await step("end", () => cleanUp(cluster).then(() => "nothing of it is left"));
  });
  if (json) process.stdout.write(`${JSON.stringify(steps, null, 2)}\n`);
  return steps.every(({ ok }) => ok) ? 0 : exitCodes.failed;
}
