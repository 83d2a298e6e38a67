import { setTimeout as delay } from "node:timers/promises";
import type { Progress } from "../progress";
import { SshConnection, type SshTarget } from "./connection";

const pollMs = 300;

/** After so long a wait the user is told which log to read. */
export const logHintAfterMs = 60_000;

/**
 * A connection to a machine that may still be booting.
 * @param probe a command that must succeed on it, and what it label: "waiting for SSH and …"
 * @param bootLog the command that shows how the machine boots
 * @throws Error that names the machine, the last reason and the log, after the limit
 */
export async function waitForSsh(
  machine: SshTarget,
  probe: { command: string; label: string },
  bootLog: string,
  timeoutSeconds: number,
  progress: Progress,
): Promise<SshConnection> {
  const started = Date.now();
  for (;;) {
    let connection: SshConnection | undefined;
    try {
      connection = await SshConnection.connect(machine);
      await connection.exec(probe.command, 10_000);
      return connection;
    } catch (error) {
      connection?.close();
      const { message } = error as Error;
      // What the machine has said counts, not the command that made it speak.
      const why = /ended with code \d+: (.+)$/s.exec(message)?.[1] ?? message;
      const waitedMs = Date.now() - started;
      if (waitedMs > timeoutSeconds * 1000) {
        throw new Error(
          `${machine.hostname} is not ready after ${timeoutSeconds} s: ${why}. Is it running? Its boot log: ${bootLog}`,
        );
      }
      progress(
        `waiting for SSH and ${probe.label}: ${why}${waitedMs > logHintAfterMs ? `. Its boot log: ${bootLog}` : ""}`,
      );
      await delay(pollMs);
    }
  }
}
