import { Readable } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import type { Progress } from "../../../operations/progress";
import type { SshTarget } from "../../../operations/ssh/connection";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import { renderDelivery, type SecretFiles } from "../../../templates/cloud-init/secret-files";
import type { ResourceHandler } from "../server/resource";

export interface MachineFilesInputs {
  machine: SshTarget;
  /** Changes when the machine is replaced. */
  machineId: string;
  secrets: SecretFiles[];
  /** The command that shows the machine's boot log. */
  bootLog: string;
  /** How long to wait for the machine, and for its units to restart. */
  timeoutSeconds: number;
}

const booted = { command: "sudo -n test -d /etc/drover", label: "cloud-init" };

async function copyFiles(inputs: MachineFilesInputs, progress: Progress): Promise<object> {
  const { machine, secrets, bootLog, timeoutSeconds } = inputs;
  const connection = await waitForSsh(machine, booted, bootLog, timeoutSeconds, progress);
  await connection
    .exec("sudo sh", timeoutSeconds * 1000, Readable.from([renderDelivery(secrets)]))
    .finally(() => connection.close());
  return {};
}

/** Secret files on a machine. Deleting the resource leaves them there. */
export const machineFiles: ResourceHandler<MachineFilesInputs, object> = {
  changed: (olds, news) => olds.machineId !== news.machineId || !isDeepStrictEqual(olds.secrets, news.secrets),
  create: copyFiles,
  update: (_olds, news, progress) => copyFiles(news, progress),
};
