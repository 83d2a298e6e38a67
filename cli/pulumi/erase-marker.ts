import { eraseMarkerFile } from "../../operations/quorum/stores";
import { SshConnection, type SshTarget } from "../../operations/ssh/connection";
import { say } from "../terminal/progress";

const commandLimitMs = 10_000;

async function on(machine: SshTarget, command: string): Promise<string> {
  const connection = await SshConnection.connect(machine);
  return connection.exec(command, commandLimitMs).finally(() => connection.close());
}

/** The disk outlives its machine: whoever empties it must be told before the machine goes. */
export async function markForErase(machine: SshTarget): Promise<void> {
  await on(machine, `sudo touch ${eraseMarkerFile}`).catch((error: Error) =>
    say(`${machine.hostname} does not answer, so what is on its data disk comes back with it: ${error.message}`),
  );
}

/** Takes the mark away, so that no later replacement empties the disk unasked. @returns true when one was there */
export async function clearEraseMarker(machine: SshTarget): Promise<boolean> {
  try {
    return (await on(machine, `sudo rm -fv ${eraseMarkerFile}`)) !== "";
  } catch (error) {
    say(
      `${machine.hostname} does not answer (${(error as Error).message}). If it has the file ${eraseMarkerFile}, remove it, or its data disk is emptied when it is next made again`,
    );
    return false;
  }
}
