import { releaseVolumesCommand } from "../../templates/storage/release-volumes";
import type { Progress } from "../progress";
import { execOn, SshConnection, type SshTarget } from "../ssh/connection";

const releaseTimeoutSeconds = 90;
const commandTimeoutMs = 30_000;

/**
 * Releases a drained slave's block volumes and stops its agent, which would otherwise register again after being marked
 * gone. Failures are only reported: the machine is about to be deleted, and other slaves can then take over its volumes.
 */
export async function shutDownAgent(slave: SshTarget, progress: Progress): Promise<void> {
  let connection: SshConnection | undefined;
  try {
    connection = await SshConnection.connect(slave);
    progress(`${slave.hostname}: releasing block volumes`);
    await connection.exec(releaseVolumesCommand(releaseTimeoutSeconds), (releaseTimeoutSeconds + 5) * 1000);
  } catch (error) {
    progress(`${slave.hostname}: cannot release block volumes: ${(error as Error).message}`);
  }
  try {
    await connection?.exec("sudo systemctl stop mesos-agent", commandTimeoutMs);
  } catch (error) {
    progress(`${slave.hostname}: cannot stop the agent: ${(error as Error).message}`);
  } finally {
    connection?.close();
  }
}

/** Starts a slave's agent, unless it is already running. */
export async function startAgent(slave: SshTarget): Promise<void> {
  await execOn(slave, "sudo systemctl start mesos-agent", commandTimeoutMs);
}
