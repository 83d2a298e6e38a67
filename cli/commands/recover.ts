import { type Command, Option } from "commander";
import { reachableFirst } from "../../operations/backup/access";
import { readClusterId } from "../../operations/backup/definitions";
import { recordExamplesOf } from "../apps/example-images";
import { addRepositoryOptions, openBackupAt, type RepositoryOptions } from "../backup/repository";
import { coreTargets } from "../cluster/ssh-targets";
import { examples, exitCodes, exitsWith } from "../command-line";
import { outputsIn, resourcesIn } from "../pulumi/deployment";
import { withStackLock } from "../pulumi/lock";
import { recoverState } from "../restore/recover-state";
import { setUpPulumi } from "../setup";
import { say } from "../terminal/progress";

interface RecoverOptions extends RepositoryOptions {
  backup?: string;
  /** Empty if none is named. */
  environment: string;
}

/** Pulumi's rule for stack names. The name comes from the backup and becomes part of file names. */
const stackName = /^\w[\w.-]{0,99}$/;

export function addRecover(drover: Command): void {
  const command: Command = drover
    .command("recover")
    .description(
      "Recover a running cluster's Pulumi state, passphrase, SSH key and environment file from a backup. The cluster is not changed.",
    )
    .argument("<location>", "a backup's folder or a repository")
    // Not the usual environment argument and option, which need the environment's file. It may be lost too.
    .argument("[name]", "same as -e")
    .addOption(
      new Option("-e, --environment <name>", "the environment, if the repository has backups of several")
        .env("DROVER_ENV")
        .default("", "the backup's"),
    )
    .option("--backup <id>", "the backup to use, from `drover backups` (default: the newest)");
  addRepositoryOptions(command)
    .addHelpText("after", examples("recover s3:s3.example.org/backups", "recover /srv/backups/monday"))
    .action(
      exitsWith((location: string, name: string | undefined, options: RecoverOptions) => {
        const { environment } = options;
        if (name !== undefined && name !== environment && command.getOptionValueSource("environment") === "cli") {
          command.error(`error: more than one environment is named: ${name}, ${environment}`);
        }
        return recover(location, name ?? (environment || undefined), options);
      }),
    );
}

async function recover(location: string, name: string | undefined, options: RecoverOptions): Promise<number> {
  const { manifest, state: saved } = await openBackupAt(location, name ?? "", options);
  const stack = manifest.environment;
  if (!stackName.test(stack)) throw new Error(`the backup is damaged: ${JSON.stringify(stack)} is not an environment`);
  if (name !== undefined && name !== stack) throw new Error(`backup ${manifest.id} is of ${stack}, not of ${name}`);
  if (!saved) throw new Error(`backup ${manifest.id} has no Pulumi state. Choose another one with --backup.`);

  await setUpPulumi();
  const state = await withStackLock(stack, () => recoverState(stack, saved));
  say(`${stack}: recovered the state as of ${saved.savedAt}, with ${resourcesIn(state).length} resources`);
  try {
    const clusterId = await readClusterId(await reachableFirst(coreTargets(stack, outputsIn(state))));
    if (clusterId !== manifest.cluster) throw new Error("the running cluster is not the one in the backup");
    await recordExamplesOf(stack);
  } catch (error) {
    process.stderr.write(
      `The state is recovered, but the cluster check failed: ${(error as Error).message}\nCheck with: drover status ${stack}\n`,
    );
    return exitCodes.failed;
  }
  process.stdout.write(
    `${stack} can be operated from here again.\nThe state lacks any update after ${saved.savedAt}. Before the next update, run: drover preview ${stack}\n`,
  );
  return 0;
}
