import { createInterface } from "node:readline";
import { PassThrough, Readable } from "node:stream";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { sudoScript } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Progress } from "../../../operations/progress";
import { copyImages } from "../../../operations/ssh/copy-images";
import { bootUnitName } from "../../../templates/cloud-init/boot";
import { type Action, configFolder } from "../../../templates/machine/config";
import { archiveOf, type Configuration } from "./archive";

/** What a machine would do to apply a configuration. */
export interface Plan {
  actions: Action[];
  /** It has never been configured, so nothing runs on it. */
  isNew: boolean;
  /** An interrupted update has changed it partly. */
  isUnfinished: boolean;
  /** An interrupted update has taken it out of service. */
  isDrained: boolean;
}

/** A unit has failed after its change. Other errors, such as a lost connection, say nothing about the configuration. */
export class UnitFailure extends Error {}

/** Succeeds once the bootstrap has finished, including its reboot. Otherwise it prints the pending step. */
export const booted = {
  command: `{ [ "$(systemctl is-system-running)" != stopping ] && systemctl is-active --quiet ${bootUnitName}; } || { sudo -n journalctl --quiet --lines 1 --output cat --unit ${bootUnitName} >&2; exit 1; }`,
  label: "its boot script",
};

const staged = `${configFolder}/pushed`;
const drainedMarker = `${configFolder}/drained`;

/** configure.sh has its own timeout for each step, and there may be many. */
const commandTimeoutMs = 60 * 60_000;

/** Runs the commands of templates/machine/configure.sh on one machine. Close it when done. */
export class MachineConfigurator {
  /** @param timeoutSeconds for each image and each unit */
  constructor(
    readonly target: SshTarget,
    private readonly timeoutSeconds: number,
    private readonly progress: Progress,
    private connection?: SshConnection,
  ) {}

  /**
   * Sends a configuration, and fetches what it needs. Nothing on the machine stops or changes.
   * @param copied the images to copy from the host. The machine pulls the others.
   */
  async prepare(configuration: Configuration, copied: readonly string[]): Promise<Plan> {
    const receive = `install -d -m 0700 ${configFolder}
flock ${configFolder}/lock sh -ec 'rm -rf ${staged}; mkdir ${staged}; tar -x -m -C ${staged}'
if [ -e /etc/drover/resolv.conf ] && systemctl is-active --quiet docker; then echo docker; fi`;
    const hasDocker = await this.root(receive, Readable.from([await archiveOf(configuration)]));
    if (hasDocker) await this.copyImages(copied);
    const lines = await this.run("prepare");
    const actions = lines.flatMap((line) => {
      const [kind, method, unit] = line.split(" ");
      return kind === "action" ? [{ method, unit } as Action] : [];
    });
    const is = (state: string) => lines.includes(`state ${state}`);
    return { actions, isNew: is("new"), isUnfinished: is("unfinished"), isDrained: is("drained") };
  }

  /** Applies the first configuration. Images come last, because Docker runs only then; units retry until they have them. */
  async setUp(copied: readonly string[]): Promise<void> {
    await this.run("apply");
    await this.copyImages(copied);
    await this.run("fetch-images");
    await this.commit();
  }

  /** Replaces the files, and reloads or restarts units. @throws UnitFailure */
  async apply(): Promise<void> {
    await this.run("apply");
  }

  /** @throws UnitFailure if a restarted unit has exited since */
  async verify(): Promise<void> {
    await this.run("verify");
  }

  /** Ends the change. It cannot be rolled back afterwards. */
  async commit(): Promise<void> {
    await this.run("commit");
  }

  async rollBack(): Promise<void> {
    await this.run("roll-back");
  }

  /** Removes the images and files that earlier configurations needed. */
  async tidy(): Promise<void> {
    await this.run("tidy", `${configFolder}/current`);
  }

  /** Records that an update has taken the machine out of service, so that the next one puts it back. */
  async markDrained(isDrained: boolean): Promise<void> {
    await this.root(isDrained ? `touch ${drainedMarker}; sync ${drainedMarker}` : `rm -f ${drainedMarker}`);
  }

  /** Runs a shell script as root. */
  async root(script: string, input?: Readable, output?: PassThrough): Promise<string> {
    const connection = await this.connect();
    return connection
      .exec(sudoScript(script, "e"), machineTimeout(commandTimeoutMs), input, output)
      .catch((error: Error) => {
        // Omit the command, which would bury the cause.
        const [, code, cause] = /exited with code (\d+): (.+)$/s.exec(error.message) ?? [];
        throw code === "3" ? new UnitFailure(cause) : cause ? new Error(cause) : error;
      });
  }

  close(): void {
    this.connection?.close();
  }

  private async copyImages(images: readonly string[]): Promise<void> {
    if (images.length > 0) await copyImages(await this.connect(), images, this.progress);
  }

  /** A machine may wait long for its turn, so the connection is opened again if it was lost. */
  private async connect(): Promise<SshConnection> {
    if (!this.connection || this.connection.isClosed) this.connection = await SshConnection.connect(this.target);
    return this.connection;
  }

  private async run(command: string, folder = staged): Promise<string[]> {
    const [output, lines] = [new PassThrough(), [] as string[]];
    const reader = createInterface(output).on("line", (line) => {
      lines.push(line);
      if (!/^(action|state) /.test(line)) this.progress(line);
    });
    const hasRead = new Promise((resolve) => reader.once("close", resolve));
    await this.root(`${folder}/configure ${command} ${this.timeoutSeconds}`, undefined, output);
    await hasRead;
    return lines;
  }
}
