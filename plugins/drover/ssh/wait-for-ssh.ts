import { setTimeout as delay } from "node:timers/promises";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Progress } from "../../../operations/progress";
import { pauseAfterRejectionMs } from "../../../operations/ssh/penalties";

const probeTimeoutMs = 10_000;

/** After this long, progress messages also say which log to read. */
export const logHintAfterMs = 60_000;

/**
 * Connects to a machine that may still be booting.
 * @param probe a command that must succeed, and a label that completes "waiting for SSH and …"
 * @param bootLog the command that shows the machine's boot log
 * @throws Error with the machine, the last cause and the log command, after the timeout
 */
export async function waitForSsh(
  machine: SshTarget,
  probe: { command: string; label: string },
  bootLog: string,
  timeoutSeconds: number,
  progress: Progress,
): Promise<SshConnection> {
  const started = Date.now();
  const deadline = started + timeoutSeconds * 1000;
  // A login starts a PAM session, which costs a machine that is installing packages as much as the installation.
  let connection: SshConnection | undefined;
  for (;;) {
    try {
      if (!connection || connection.isClosed) connection = await SshConnection.connect(machine);
      await connection.exec(probe.command, machineTimeout(probeTimeoutMs));
      return connection;
    } catch (error) {
      const { message } = error as Error;
      const [exited, stderr] = /exited with code \d+: (.*)$/s.exec(message) ?? [];
      // Report the probe's stderr without the command.
      const reason = stderr || (exited ? "not finished" : message);
      const waitedMs = Date.now() - started;
      const hint = waitedMs > logHintAfterMs ? `. Its boot log: ${bootLog}` : "";
      progress(`waiting for SSH and ${probe.label}: ${reason}${hint}`);
      if (message.includes("authentication methods failed")) await delay(pauseAfterRejectionMs);
      const remainingMs = deadline - Date.now();
      // After a reboot, the old connection may only time out.
      if (!exited || remainingMs <= 0) {
        connection?.close();
        connection = undefined;
      }
      if (remainingMs <= 0) {
        throw new Error(
          `${machine.hostname} is not ready after ${timeoutSeconds} s: ${reason}. Is it running? Its boot log: ${bootLog}`,
        );
      }
      await delay(Math.min(remainingMs, pauseMs(waitedMs)));
    }
  }
}

/** Probes become rarer as the wait gets longer, which adds at most 5% to it. */
function pauseMs(waitedMs: number): number {
  return Math.min(Math.max(waitedMs / 20, 200), 10_000);
}
