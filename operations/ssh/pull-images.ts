import { retry } from "@drover/lib/poll";
import type { Progress } from "../progress";
import type { SshConnection } from "./connection";

/**
 * Has a machine pull the images that it lacks. Failures are retried, because a new machine may not have logged in to the
 * registry yet. Docker keeps the images that are complete, so an interrupted update resumes.
 * @param timeoutMs for each image
 */
export async function pullImages(
  connection: Pick<SshConnection, "exec">,
  images: readonly string[],
  progress: Progress,
  timeoutMs: number,
): Promise<void> {
  const present = (await connection.exec("docker images --format '{{.Repository}}:{{.Tag}}'", 30_000)).split("\n");
  for (const image of images.filter((image) => !present.includes(image))) {
    progress(`pulling ${image}`);
    // The registry login is root's.
    const pull = () => connection.exec(`sudo docker pull --quiet ${image}`, timeoutMs);
    const retryIf = ({ message }: Error) => {
      progress(`pulling ${image}: ${message}`);
      return message.includes("exited with code");
    };
    await retry(pull, { timeoutMs, intervalMs: 2_000, retryIf });
  }
}
