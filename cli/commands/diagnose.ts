import { resolve } from "node:path";
import type { Command } from "commander";
import { runningOutputs } from "../cluster/outputs";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { collectFromCluster, collectFromHost } from "../diagnose/collect";
import { Diagnostics } from "../diagnose/diagnostics";
import { secretsIn, withoutSecrets } from "../diagnose/secrets";
import { exportState } from "../pulumi/deployment";
import { say } from "../terminal/progress";

export function addDiagnose(drover: Command): void {
  drover
    .command("diagnose")
    .description(
      "Collect a cluster's state, logs and versions into one archive, without its secrets. Unreachable parts are listed as missing.",
    )
    .addArgument(environmentArgument())
    .addHelpText("after", examples("diagnose", "diagnose ci"))
    .action(exitsWith(diagnose));
}

async function diagnose(stack: string): Promise<number> {
  const outputs = await runningOutputs(stack).catch((error: Error) => error);
  const isRunning = !(outputs instanceof Error);
  // Without the state its secrets cannot be redacted, so nothing is read from the cluster.
  const diagnostics = new Diagnostics(withoutSecrets(isRunning ? secretsIn(await exportState(stack)) : []));
  if (!isRunning) diagnostics.addMissing("the cluster", outputs);
  await Promise.all([
    collectFromHost(stack, diagnostics),
    isRunning && collectFromCluster(stack, outputs, diagnostics),
  ]);
  const folder = `drover-${stack}-${new Date().toISOString().slice(0, 19).replace(/\D/g, "")}`;
  const file = resolve(`${folder}.tar.gz`);
  await diagnostics.write(file, folder);
  for (const missing of diagnostics.missing) say(`missing: ${missing.split("\n")[0]}`);
  say("the cluster's secrets are redacted; review the apps' logs and command lines before you share the archive");
  process.stdout.write(`${file}\n`);
  return 0;
}
