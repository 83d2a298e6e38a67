import type { Progress } from "../../../operations/progress";
import type { SshTarget } from "../../../operations/ssh/connection";
import { copyImages } from "../../../operations/ssh/copy-images";
import { pullImages } from "../../../operations/ssh/pull-images";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import type { ResourceHandler } from "../server/resource";

export interface MachineReadyInputs {
  machine: SshTarget;
  /** Changes when the machine is replaced. */
  machineId: string;
  /** Locally built images that must be in the machine's image store. */
  images: string[];
  /** True when the images are in a registry. Default: they are copied from the host. */
  pull?: boolean;
  /** The command that shows the machine's boot log. */
  bootLog: string;
  timeoutSeconds: number;
}

const engine = { command: "docker version -f '{{.Server.Version}}'", label: "Docker" };

async function prepareMachine(inputs: MachineReadyInputs, progress: Progress): Promise<Record<string, never>> {
  const connection = await waitForSsh(inputs.machine, engine, inputs.bootLog, inputs.timeoutSeconds, progress);
  try {
    if (inputs.pull) await pullImages(connection, inputs.images, progress, inputs.timeoutSeconds * 1000);
    else await copyImages(connection, inputs.images, progress);
  } finally {
    connection.close();
  }
  return {};
}

/**
 * Completes when SSH and Docker respond and the machine has the images. A new machine is seeded with them; a running
 * one receives those built since.
 */
export const machineReady: ResourceHandler<MachineReadyInputs, Record<string, never>> = {
  changed: (olds, news) =>
    olds.machineId !== news.machineId || JSON.stringify(olds.images) !== JSON.stringify(news.images),
  create: prepareMachine,
  update: (_olds, news, progress) => prepareMachine(news, progress),
};
