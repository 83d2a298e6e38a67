import { Readable } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import type { Progress } from "../../../operations/progress";
import { SshConnection, type SshTarget } from "../../../operations/ssh/connection";
import { copyImages } from "../../../operations/ssh/copy-images";
import { pullImages } from "../../../operations/ssh/pull-images";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import { type MachineService, renderInstallation, uninstallCommand } from "../../../templates/machine-service";
import type { ResourceHandler } from "../server/resource";

export interface InstalledServiceInputs {
  machine: SshTarget;
  /** Changes when the machine is replaced. */
  machineId: string;
  service: MachineService;
  /** Locally built images that the service needs. */
  images: string[];
  /** True when the images are in a registry. Default: they are copied from the host. */
  pull?: boolean;
  /** The command that shows the machine's boot log. */
  bootLog: string;
  timeoutSeconds: number;
}

/** Set-up enables this unit after its reboot and after installing Docker. */
const booted = {
  command: "systemctl is-active drover-resolver.service docker.service && docker version",
  label: "Docker",
};

async function install(inputs: InstalledServiceInputs, progress: Progress): Promise<object> {
  const { machine, service, images, bootLog, timeoutSeconds } = inputs;
  const connection = await waitForSsh(machine, booted, bootLog, timeoutSeconds, progress);
  try {
    if (inputs.pull) await pullImages(connection, images, progress, timeoutSeconds * 1000);
    else if (images.length > 0) await copyImages(connection, images, progress);
    await connection.exec("sudo sh", timeoutSeconds * 1000, Readable.from([renderInstallation(service)]));
  } finally {
    connection.close();
  }
  return {};
}

/** An unreachable machine is skipped, or a dead slave could never be removed. */
async function uninstall({ machine, service }: InstalledServiceInputs, progress: Progress): Promise<void> {
  const connection = await SshConnection.connect(machine).catch((error: Error) => {
    progress(`${service.name} stays on ${machine.hostname}: ${error.message}`);
  });
  try {
    await connection?.exec("sudo sh", 120_000, Readable.from([uninstallCommand(service.name)]));
  } finally {
    connection?.close();
  }
}

const applied = ({ machine, machineId, service }: InstalledServiceInputs) => [machine, machineId, service];

/** Files and systemd units on a running machine. Deleting the resource uninstalls them. */
export const installedService: ResourceHandler<InstalledServiceInputs, object> = {
  changed: (olds, news) => !isDeepStrictEqual(applied(olds), applied(news)),
  create: install,
  update: (_olds, news, progress) => install(news, progress),
  remove: uninstall,
};
