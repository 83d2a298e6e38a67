import { FolderDestination } from "@drover/lib/backup/folder";
import { isSkipName, skipForms } from "@drover/lib/backup/skips";
import { describeResult } from "@drover/lib/backup/summary";
import { takeBackup } from "@drover/lib/backup/take-backup";
import { type Command, InvalidArgumentError } from "commander";
import { machineAccess } from "../backup/access";
import { givenPassword } from "../backup/password";
import {
  addRepositoryOptions,
  connectRepository,
  isRepository,
  type RepositoryOptions,
  resolveLocation,
} from "../backup/repository";
import { backUpInCluster } from "../backup/service";
import { collectState, handOverState } from "../backup/state";
import { runningOutputs } from "../cluster/outputs";
import { coreTargets } from "../cluster/ssh-targets";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { environments } from "../environments";
import { stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";

interface BackupOptions extends RepositoryOptions {
  encrypt?: boolean;
  skip?: string[];
}

function addSkipName(text: string, names: readonly string[] = []): string[] {
  if (isSkipName(text)) return [...names, text];
  throw new InvalidArgumentError(`it must be ${skipForms}`);
}

export function addBackup(drover: Command): void {
  const command: Command = drover
    .command("backup")
    .description("Back up apps, jobs, secrets, all kinds of volumes and the Pulumi state.")
    .argument("[folder]", "a new or empty folder, or a restic repository (default: drover:backup.repository)")
    .addArgument(environmentArgument())
    .option("--encrypt", "create a restic repository in the folder, and prompt for a password if none is given")
    .option("--skip <data>", `leave out ${skipForms} (repeatable)`, addSkipName);
  addRepositoryOptions(command)
    .addHelpText(
      "after",
      examples("backup -e prod", "backup /srv/backups/monday", "backup s3:s3.example.org/backups --password-file pw"),
    )
    .action(
      exitsWith((folder: string | undefined, stack: string, options: BackupOptions) => {
        // Earlier releases read this word as a folder too, so it is only a warning.
        if (folder !== undefined && environments().includes(folder)) {
          say(
            `warning: ${folder} is taken as a folder, for a backup of ${stack}. For that environment, use: -e ${folder}`,
          );
        }
        if (folder !== undefined) return backUpTo(resolveLocation(folder, stack), stack, options);
        if (!stackEnvironment(stack).backup) {
          command.error(`error: missing required argument 'folder', because ${stack} has no drover:backup`);
        }
        if (options.passwordFile !== undefined) command.error("error: --password-file needs a folder or repository");
        return backUpFromCluster(stack, options);
      }),
    );
}

/** The data goes from the cluster straight to its repository. */
async function backUpFromCluster(stack: string, { skip = [] }: BackupOptions): Promise<number> {
  const core = coreTargets(stack, await runningOutputs(stack));
  await handOverState(stackEnvironment(stack));
  await backUpInCluster(core, skip, (line) => process.stdout.write(`${line}\n`));
  return 0;
}

/** The data passes through the host. */
async function backUpTo(location: string, stack: string, options: BackupOptions): Promise<number> {
  const environment = stackEnvironment(stack);
  const access = machineAccess(stack, await runningOutputs(stack));
  const isEncrypted = options.encrypt || givenPassword(options.passwordFile) || isRepository(location, stack);
  const repository = isEncrypted && (await connectRepository(location, stack, { ...options, mayCreate: true }));
  const interrupted = new AbortController();
  const interrupt = () => interrupted.abort(new Error("the backup was interrupted"));
  // A second signal ends the process at once.
  process.once("SIGINT", interrupt).once("SIGTERM", interrupt);
  try {
    const result = await takeBackup({
      environment: stack,
      chronos: environment.chronos.placement,
      hasSharedVolume: environment.sharedVolume.enabled,
      hasSlaves: environment.slaves.length > 0,
      access,
      destination: repository ? repository.destination() : new FolderDestination(location),
      scheduled: false,
      skip: options.skip,
      readState: () => collectState(stack, access.core),
      progress: (line) => say(`${stack}: ${line}`),
      signal: interrupted.signal,
    });
    process.stdout.write(`${describeResult(result, repository ? repository.location : location).join("\n")}\n`);
    return 0;
  } finally {
    process.off("SIGINT", interrupt).off("SIGTERM", interrupt);
  }
}
