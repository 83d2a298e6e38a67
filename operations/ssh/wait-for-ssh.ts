import { setTimeout as delay } from "node:timers/promises";
import { retry } from "@drover/lib/poll";
import type { Progress } from "../progress";
import { SshConnection, type SshTarget } from "./connection";
import { pauseAfterRejectionMs } from "./penalties";

const pollMs = 200;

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
  const connect = async () => {
    let connection: SshConnection | undefined;
    try {
      connection = await SshConnection.connect(machine);
      await connection.exec(probe.command, 10_000);
      return connection;
    } catch (error) {
      connection?.close();
      const { message } = error as Error;
      // Report the probe's stderr without the command.
      const reason = /exited with code \d+: (.+)$/s.exec(message)?.[1] ?? message;
      const hint = Date.now() - started > logHintAfterMs ? `. Its boot log: ${bootLog}` : "";
      progress(`waiting for SSH and ${probe.label}: ${reason}${hint}`);
      if (message.includes("authentication methods failed")) await delay(pauseAfterRejectionMs);
      throw new Error(reason);
    }
  };
  return retry(connect, { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs }).catch(({ message }: Error) => {
    throw new Error(
      `${machine.hostname} is not ready after ${timeoutSeconds} s: ${message}. Is it running? Its boot log: ${bootLog}`,
    );
  });
}
