import { poll, retry } from "@drover/lib/poll";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { shellCommand, sudoScript } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { type Peer, parsePool, parseVolumeInfo, type VolumeInfo } from "./parse";

/** Slightly longer than the gluster CLI's own 120 s timeout, so that its error message is reported. */
const commandTimeoutMs = 130_000;

/** How long to retry while glusterd is busy with another command. */
const busyTimeoutMs = 60_000;

const pollMs = 500;

/** Retryable errors from a glusterd that is busy with another command. */
const busy = /another transaction is in progress|locking failed|please try again/i;

/** A machine's glusterd, controlled over SSH. */
export class GlusterServer {
  private constructor(private readonly connection: SshConnection) {}

  /** @throws Error that names the machine when it cannot be reached */
  static async connect(target: SshTarget): Promise<GlusterServer> {
    return new GlusterServer(await SshConnection.connect(target));
  }

  get hostname(): string {
    return this.connection.target.hostname;
  }

  get address(): string {
    return this.connection.target.address;
  }

  close(): void {
    this.connection.close();
  }

  /** Runs a shell script as root. @throws Error with the script's stderr */
  async root(script: string): Promise<string> {
    try {
      return await this.connection.exec(sudoScript(script), machineTimeout(commandTimeoutMs));
    } catch (error) {
      // Omit the script, which would bury the error message.
      const stderr = /exited with code \d+: (.+)$/s.exec((error as Error).message)?.[1];
      throw stderr ? new Error(`${this.hostname}: ${stderr}`) : error;
    }
  }

  /** Runs a gluster command, and retries while glusterd is busy. @throws Error with gluster's output */
  async gluster(...args: string[]): Promise<string> {
    const command = `${shellCommand(["gluster", "--mode=script", ...args])} 2>&1 || { echo "failed with code $?"; }`;
    let output = "";
    const hasFailed = () => /failed with code \d+\s*$/.test(output);
    const isDone = async () => {
      output = await this.root(command);
      return !hasFailed() || !busy.test(output);
    };
    await poll(isDone, { timeoutMs: machineTimeout(busyTimeoutMs), intervalMs: pollMs });
    if (hasFailed()) throw new Error(`\`gluster ${args.join(" ")}\` on ${this.hostname}: ${output.trim()}`);
    return output;
  }

  /** This server's view of the pool, including itself under its own address. Waits until glusterd responds. */
  async pool(deadline: number): Promise<Peer[]> {
    const list = await retry(() => this.gluster("pool", "list"), {
      timeoutMs: deadline - Date.now(),
      intervalMs: pollMs,
    });
    return parsePool(list).map((peer) => (peer.address === "localhost" ? { ...peer, address: this.address } : peer));
  }

  /** The volume's info; undefined when it does not exist. */
  async volume(name: string): Promise<VolumeInfo | undefined> {
    try {
      return parseVolumeInfo(await this.gluster("volume", "info", name));
    } catch (error) {
      if (/does not exist/.test((error as Error).message)) return undefined;
      throw error;
    }
  }

  /** Runs a script with the volume temporarily mounted at `$mount`. */
  onVolume(name: string, script: string): Promise<string> {
    return this.root(`mount=$(mktemp -d /run/drover-${name}.XXXXXX)
trap 'umount "$mount" 2>/dev/null; rmdir "$mount"' EXIT
mount -t glusterfs localhost:/${name} "$mount"
grep -q " $mount fuse.glusterfs " /proc/mounts || { echo "${name} could not be mounted on this machine" >&2; exit 1; }
${script}`);
  }
}
