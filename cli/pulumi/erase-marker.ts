import { eraseMarkerFile } from "../../operations/quorum/stores";
import { execOn, type SshTarget } from "../../operations/ssh/connection";
import { say } from "../terminal/progress";

const timeoutMs = 10_000;

/** The data disk outlives its machine, so the request to erase it is stored on the disk itself. */
export async function markForErase(machine: SshTarget): Promise<void> {
  await execOn(machine, `sudo touch ${eraseMarkerFile}`, timeoutMs).catch((error: Error) =>
    say(`${machine.hostname} is unreachable, so its data disk will not be erased: ${error.message}`),
  );
}

/** Removes the marker, so that no later replacement erases the disk. @returns whether it existed */
export async function clearEraseMarker(machine: SshTarget): Promise<boolean> {
  try {
    return (await execOn(machine, `sudo rm -fv ${eraseMarkerFile}`, timeoutMs)) !== "";
  } catch (error) {
    say(
      `${machine.hostname} is unreachable (${(error as Error).message}). If it has the file ${eraseMarkerFile}, remove that file, or its next replacement erases its data disk`,
    );
    return false;
  }
}
