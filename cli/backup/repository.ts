import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Backup } from "@drover/lib/backup/contents";
import { openFolder } from "@drover/lib/backup/folder";
import { newestBackup, Repository } from "@drover/lib/backup/repository";
import { displayLocation, isRepositoryFolder } from "@drover/lib/backup/restic";
import { isRemoteLocation } from "@drover/lib/backup/service";
import type { Command } from "commander";
import { isEncrypted, writtenSetting } from "../../stacks/file/setting";
import type { BackupSettings } from "../../stacks/settings/backup";
import { environmentText, readSetting } from "../config/edit";
import { runStep } from "../steps/step";
import { givenPassword, promptPassword, storageVariables } from "./password";
import { rcloneStep, resticStep } from "./programs";

export interface RepositoryOptions {
  passwordFile?: string;
}

export function addRepositoryOptions(command: Command): Command {
  return command.option("--password-file <file>", "read the password from a file (default: $DROVER_BACKUP_PASSWORD)");
}

type Configured = Partial<Pick<BackupSettings, "repository" | "password" | "variables">>;

/**
 * A part of `drover:backup`, decrypted. During a recovery the file need not exist or be valid, and the passphrase may be
 * missing. The user then supplies what cannot be read.
 */
function configured<Name extends keyof Configured>(stack: string, name: Name): Configured[Name] {
  try {
    const text = environmentText(stack);
    try {
      return readSetting(stack, ["backup", name], text) as Configured[Name];
    } catch {
      const entries = Object.entries(Object(writtenSetting(text, ["backup", name])));
      const plain = Object.fromEntries(entries.filter(([, value]) => !isEncrypted(value)));
      return (name === "variables" ? plain : undefined) as Configured[Name];
    }
  } catch {
    return undefined;
  }
}

function configuredCredentials(stack: string, location: string): Configured {
  if (configured(stack, "repository") !== location) return {};
  const password = configured(stack, "password");
  // YAML reads some passwords as numbers.
  return { password: password === undefined ? undefined : String(password), variables: configured(stack, "variables") };
}

/** An absolute folder or a remote location. @param given default: `drover:backup.repository` */
export function resolveLocation(given: string | undefined, stack: string): string {
  const location = given ?? configured(stack, "repository");
  if (!location) throw new Error(`${stack} has no drover:backup.repository. Name a folder or a repository.`);
  if (/^(s3|azure):\/\//.test(location) || /^https?:/.test(location)) {
    throw new Error(
      `${displayLocation(location)} is not a repository. Write s3:<host>/<bucket> or azure:<container>:/`,
    );
  }
  return isRemoteLocation(location) ? location : resolve(location);
}

/** Whether a location is a restic repository, or is configured to become one. */
export function isRepository(location: string, stack: string): boolean {
  return isRemoteLocation(location) || isRepositoryFolder(location) || configured(stack, "repository") === location;
}

/** Downloads restic if it is missing, and finds the password. */
export async function connectRepository(
  location: string,
  stack: string,
  { passwordFile, mayCreate = false }: RepositoryOptions & { mayCreate?: boolean },
): Promise<Repository> {
  const given = givenPassword(passwordFile);
  const { password: saved, variables } = configuredCredentials(stack, location);
  const confirm = mayCreate && !isRepositoryFolder(location);
  const password = given ?? saved ?? (await promptPassword(displayLocation(location), confirm));
  await runStep(resticStep);
  const provideRclone = () => runStep(rcloneStep);
  return new Repository({ location, password, variables: storageVariables(variables), provideRclone });
}

/**
 * Opens a backup in a repository or an unencrypted folder. It needs neither the state nor the cluster.
 * @param given default: `drover:backup.repository`
 * @param options.backup the backup's id; default: the newest
 */
export async function openBackupAt(
  given: string | undefined,
  stack: string,
  options: RepositoryOptions & { backup?: string } = {},
): Promise<Backup> {
  const location = resolveLocation(given, stack);
  if (!isRemoteLocation(location) && !existsSync(location)) throw new Error(`there is no folder ${location}`);
  if (isRepository(location, stack)) {
    const repository = await connectRepository(location, stack, options);
    return repository.open(options.backup ?? newestBackup(await repository.list(), stack, repository.location).id);
  }
  const backup = await openFolder(location);
  if (options.backup !== undefined && options.backup !== backup.manifest.id) {
    throw new Error(`${location} has only the backup ${backup.manifest.id}, not ${options.backup}`);
  }
  return backup;
}
