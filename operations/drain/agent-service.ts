import { execOn, SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { agentFolder } from "@drover/lib/volumes/copy";
import { releaseTimeoutSeconds, releaseVolumesCommand } from "../../templates/storage/release-volumes";
import type { Progress } from "../progress";

const commandTimeoutMs = 30_000;
const eraseTimeoutMs = 30 * 60_000;

/** The checkpoint goes last, so that Mesos still lists whatever an interrupted command leaves. */
const eraseCommand = `sudo rm -rf ${["volumes", "meta/resources", "meta/slaves/latest"].map((path) => `${agentFolder}/${path}`).join(" ")} && sync`;

/**
 * Releases a drained slave's block volumes and stops its agent, which would otherwise register again after being marked
 * gone. Failures are only reported: the machine is about to be deleted, and other slaves can then take over its volumes.
 * @param erasesVolumes also deletes the agent's persistent volumes and reservations. The data disk may outlive the
 * machine, and the next agent would offer them again.
 */
export async function shutDownAgent(
  slave: SshTarget,
  progress: Progress,
  { erasesVolumes = false } = {},
): Promise<void> {
  let connection: SshConnection | undefined;
  try {
    connection = await SshConnection.connect(slave);
    progress(`${slave.hostname}: releasing block volumes`);
    await connection.exec(releaseVolumesCommand(), (releaseTimeoutSeconds + 5) * 1000);
  } catch (error) {
    progress(`${slave.hostname}: cannot release block volumes: ${(error as Error).message}`);
  }
  try {
    await connection?.exec("sudo systemctl stop mesos-agent", machineTimeout(commandTimeoutMs));
    if (erasesVolumes) await connection?.exec(eraseCommand, eraseTimeoutMs);
  } catch (error) {
    progress(
      `${slave.hostname}: cannot stop the agent${erasesVolumes ? " and erase its volumes" : ""}: ${(error as Error).message}`,
    );
  } finally {
    connection?.close();
  }
}

/** Starts a slave's agent, unless it is already running. */
export async function startAgent(slave: SshTarget): Promise<void> {
  await execOn(slave, "sudo systemctl start mesos-agent", machineTimeout(commandTimeoutMs));
}
