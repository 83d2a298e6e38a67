import { resolve } from "node:path";
import type { Command } from "commander";
import { runningOutputs } from "../cluster/outputs";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { collectFromCluster, collectFromHost, limitMs } from "../diagnose/collect";
import { Diagnostics } from "../diagnose/diagnostics";
import { secretsIn, withoutSecrets } from "../diagnose/secrets";
import { exportState } from "../pulumi/deployment";
import { say } from "../terminal/progress";

export function addDiagnose(drover: Command): void {
  drover
    .command("diagnose")
    .description(
      "Write states, logs and versions of a cluster into one archive, without its secrets, to look at or to send to somebody who helps. Works with whatever still answers.",
    )
    .addArgument(environmentArgument())
    .addHelpText("after", examples("diagnose", "diagnose ci"))
    .action(exitsWith(diagnose));
}

async function diagnose(stack: string): Promise<number> {
  const outputs = await runningOutputs(stack).catch((error: Error) => error);
  const isThere = !(outputs instanceof Error);
  // Nothing is read of a cluster whose secrets are not known.
  const notes = new Diagnostics(withoutSecrets(isThere ? secretsIn(await exportState(stack)) : []));
  if (isThere) say(`${stack}: asking its machines and services, for ${limitMs / 1000} s at most`);
  else notes.addMissing("the cluster", outputs);
  await Promise.all([collectFromHost(stack, notes), isThere && collectFromCluster(stack, outputs, notes)]);
  const folder = `drover-${stack}-${new Date().toISOString().slice(0, 19).replace(/\D/g, "")}`;
  const file = resolve(`${folder}.tar.gz`);
  await notes.write(file, folder);
  for (const missing of notes.missing) say(`missing: ${missing.split("\n")[0]}`);
  say("the cluster's own secrets are not in it; what apps log and have in their command lines is yours to look at");
  process.stdout.write(`${file}\n`);
  return 0;
}
