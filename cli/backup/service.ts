import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { backupTimeoutMs } from "@drover/lib/backup/backup-id";
import { onAnyCore } from "@drover/lib/backup/machine-access";
import { backupContainer, backupProgram } from "@drover/lib/backup/service";
import { type BackupStatus, backupAddress } from "@drover/lib/backup/status";
import { get } from "@drover/lib/http/tunnel";
import { execOn, type SshConnection, type SshTarget, withSsh } from "@drover/lib/ssh/connection";
import { shellCommand } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";

/** The status from the first core machine whose backup service answers, and that machine. */
export async function queryBackupService(
  core: readonly SshTarget[],
  timeoutMs = machineTimeout(15_000),
): Promise<{ status: BackupStatus; machine: SshTarget }> {
  const { host, port } = backupAddress;
  const query = async (machine: SshTarget) => {
    const read = (connection: SshConnection) =>
      get(() => connection.dial(host, port), host, port, "/status", timeoutMs);
    const { status, body } = await withSsh(machine, read, timeoutMs);
    if (status !== 200) throw new Error(`${machine.hostname} returned HTTP ${status}: ${body.trim()}`);
    return { status: JSON.parse(body) as BackupStatus, machine };
  };
  return onAnyCore(core, query).catch((error: Error) => {
    throw new Error(`the backup service does not answer: ${error.message}`);
  });
}

/** Has the cluster's backup service take a backup now, and passes on its output. */
export async function backUpInCluster(
  core: readonly SshTarget[],
  skip: readonly string[],
  print: (line: string) => void,
): Promise<void> {
  const { machine } = await queryBackupService(core);
  const output = new PassThrough();
  createInterface({ input: output }).on("line", print);
  const command = shellCommand(["docker", "exec", backupContainer, ...backupProgram, "now", ...skip]);
  await execOn(machine, command, 2 * backupTimeoutMs, undefined, output).catch(({ message }: Error) => {
    throw new Error(message.replace(`\`${command}\``, "the backup"));
  });
}
