import { releaseVolumesCommand } from "../../templates/storage/release-volumes";
import type { Progress } from "../progress";
import { SshConnection, type SshTarget } from "../ssh/connection";

const volumesLimitSeconds = 90;
const commandLimitMs = 30_000;

/**
 * The last that a drained slave does: it gives its block volumes back, and stops its agent, which would otherwise come
 * back as a new one once Mesos has been told that it is gone. What fails keeps nobody: the machine goes, and volumes can
 * be taken from one that is gone.
 */
export async function shutDownAgent(slave: SshTarget, tell: Progress): Promise<void> {
  let connection: SshConnection | undefined;
  try {
    connection = await SshConnection.connect(slave);
    tell(`${slave.hostname}: gives its block volumes back`);
    await connection.exec(releaseVolumesCommand(volumesLimitSeconds), (volumesLimitSeconds + 5) * 1000);
  } catch (error) {
    tell(`${slave.hostname}: its block volumes were not given back: ${(error as Error).message}`);
  }
  try {
    await connection?.exec("sudo systemctl stop mesos-agent", commandLimitMs);
  } catch (error) {
    tell(`${slave.hostname}: its agent could not be stopped: ${(error as Error).message}`);
  } finally {
    connection?.close();
  }
}

/** Starts the agent of a slave that was about to go; one that runs runs on. */
export async function startAgent(slave: SshTarget): Promise<void> {
  const connection = await SshConnection.connect(slave);
  try {
    await connection.exec("sudo systemctl start mesos-agent", commandLimitMs);
  } finally {
    connection.close();
  }
}
