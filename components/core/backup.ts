import { type BackupServiceSettings, hostRepositoryMount, stateCopyFolder } from "@drover/lib/backup/service";
import { backupAddress } from "@drover/lib/backup/status";
import { readyTimeout } from "@drover/lib/ready-timeout";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { type BackupSettings, repositoryFolder } from "../../stacks/settings/backup";
import { adminUser } from "../../templates/machine/ssh";
import { httpHealth } from "./health";
import { zooKeeperUrl } from "./ports";
import type { ServiceFile, ServiceSpec } from "./service-spec";

const settingsFile = "/backup.json";

/** The image's SSH configuration names these paths. */
function sftpFiles({ sshKey, sshHostKey }: BackupSettings): ServiceFile[] {
  if (!sshKey || !sshHostKey) return [];
  return [
    // OpenSSH rejects a key without its final newline.
    { path: "/sftp.key", content: pulumi.secret(`${sshKey.trim()}\n`), permissions: "0600" },
    { path: "/sftp.known_hosts", content: `repository ${sshHostKey}\n` },
  ];
}

/** The backup scheduler. It runs on every core machine, and a lock in ZooKeeper decides which one takes a backup. */
export function backup(
  machine: PlannedCore,
  environment: Environment,
  settings: BackupSettings,
  { sshPrivateKey }: Pick<Identity, "sshPrivateKey">,
): ServiceSpec {
  const { repository, password = "", variables, schedule, keep } = settings;
  const core = [machine, ...environment.core.filter(({ id }) => id !== machine.id)];
  const content = sshPrivateKey.apply((privateKey) =>
    JSON.stringify({
      repository,
      password,
      variables,
      schedule,
      keep,
      environment: environment.name,
      chronos: environment.chronos.placement,
      hasSharedVolume: environment.sharedVolume.enabled,
      hasSlaves: environment.slaves.length > 0,
      ...(environment.readyTimeoutSeconds > readyTimeout.defaultSeconds && {
        readyTimeoutSeconds: environment.readyTimeoutSeconds,
      }),
      core: core.map(({ hostname, address }) => ({ hostname, address })),
      ssh: { user: adminUser, privateKey },
    } satisfies BackupServiceSettings),
  );
  const folder = repositoryFolder(settings);
  return {
    name: "backup",
    image: "backup",
    memoryMb: 1024,
    cpus: 2,
    env: { BACKUP_SETTINGS: `file://${settingsFile}`, BACKUP_ZK: zooKeeperUrl(environment.core, "backup") },
    files: [{ path: settingsFile, content: pulumi.secret(content), permissions: "0600" }, ...sftpFiles(settings)],
    writable: [stateCopyFolder],
    ...(folder && {
      // restic runs as the folder's owner, who can then read the backups.
      user: "root",
      capabilities: ["SETUID", "SETGID", "KILL", "DAC_OVERRIDE"],
      mounts: { [cloudFacts(environment).isSingleHost ? hostRepositoryMount : folder]: folder },
    }),
    health: httpHealth(backupAddress.host, backupAddress.port, "/health"),
  };
}
