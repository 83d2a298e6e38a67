import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { MachineAccess } from "@drover/lib/backup/machine-access";
import { Repository, type Retention } from "@drover/lib/backup/repository";
import { type BackupServiceSettings, isRemoteLocation } from "@drover/lib/backup/service";
import { readStateCopy } from "@drover/lib/backup/state-copy";
import { describeResult } from "@drover/lib/backup/summary";
import { type BackupResult, takeBackup } from "@drover/lib/backup/take-backup";
import type { Job } from "./scheduler";

/** Host keys are pinned for one backup only: the service is not told when a machine is replaced. */
function accessTo({ core, ssh, environment }: BackupServiceSettings, knownHostsFile: string): MachineAccess {
  const target = ({ hostname, address }: { hostname: string; address: string }) => ({
    ...ssh,
    hostname,
    address,
    stack: environment,
    hostKeyAlias: address,
    knownHostsFile,
  });
  return { core: core.map(target), slave: target };
}

async function openRepository({ repository, password, variables }: BackupServiceSettings): Promise<Repository> {
  const owner = isRemoteLocation(repository) ? undefined : await stat(repository);
  return new Repository({
    location: repository,
    password,
    variables,
    user: owner && { uid: owner.uid, gid: owner.gid },
  });
}

/**
 * Applies the retention, unless the new backup is incomplete: it must not displace complete ones.
 * @param keep false for a manual backup
 * @returns a warning, which completes "Backup … succeeded, but"
 */
export async function expireBackups(
  repository: Pick<Repository, "applyRetention">,
  { isComplete, state, manifest }: Pick<BackupResult, "isComplete" | "state" | "manifest">,
  keep: Retention | false,
  progress: (line: string) => void,
): Promise<string | undefined> {
  if (!isComplete) {
    const missing = state ? "some volumes" : "the Pulumi state, which drover up gives the cluster";
    return `it lacks ${missing}. No backup expires until one is complete.`;
  }
  try {
    const deleted = keep ? await repository.applyRetention(manifest.cluster, keep) : [];
    if (deleted.length > 0) progress(`deleted expired backups: ${deleted.join(", ")}`);
    return undefined;
  } catch (error) {
    return `expired backups were not deleted: ${(error as Error).message}`;
  }
}

/** Backs up the cluster to its repository, and then applies the retention. */
export function backupJob(
  settings: BackupServiceSettings,
  progress: (line: string) => void,
  signal: AbortSignal,
  skip: readonly string[],
): Job {
  return async (scheduled) => {
    const repository = await openRepository(settings);
    const folder = await mkdtemp(join(tmpdir(), "backup-"));
    const access = accessTo(settings, join(folder, "known_hosts"));
    const result = await takeBackup({
      ...settings,
      access,
      destination: repository.destination(),
      scheduled,
      skip,
      readState: () => readStateCopy(access.core),
      progress,
      signal,
    }).finally(() => rm(folder, { recursive: true }));
    for (const line of describeResult(result, repository.location)) progress(line);
    return {
      id: result.manifest.id,
      warning: await expireBackups(repository, result, scheduled && settings.keep, progress),
    };
  };
}
