import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { backupContainer, backupProgram } from "@drover/lib/backup/service";
import { type BackupStatus, backupAddress } from "@drover/lib/backup/status";
import { get } from "@drover/lib/http/tunnel";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { shellCommand } from "../ssh/shell";
import { onAnyCore } from "./access";
import { backupTimeoutMs } from "./backup-id";

/** The status from the first core machine whose backup service answers, and that machine. */
export async function queryBackupService(
  core: readonly SshTarget[],
  timeoutMs = 15_000,
): Promise<{ status: BackupStatus; machine: SshTarget }> {
  const { host, port } = backupAddress;
  const query = async (machine: SshTarget) => {
    const connection = await SshConnection.connect(machine, timeoutMs);
    try {
      const { status, body } = await get(() => connection.dial(host, port), host, port, "/status", timeoutMs);
      if (status !== 200) throw new Error(`${machine.hostname} answers ${status}: ${body.trim()}`);
      return { status: JSON.parse(body) as BackupStatus, machine };
    } finally {
      connection.close();
    }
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
  const connection = await SshConnection.connect(machine);
  const output = new PassThrough();
  createInterface({ input: output }).on("line", print);
  const command = shellCommand(["docker", "exec", backupContainer, ...backupProgram, "now", ...skip]);
  try {
    await connection.exec(command, 2 * backupTimeoutMs, undefined, output);
  } catch (error) {
    throw new Error((error as Error).message.replace(`\`${command}\``, "the backup"));
  } finally {
    connection.close();
  }
}
