import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { docker } from "./docker";

const run = promisify(execFile);

const IMAGE = "drover-test/docker-plugin-ssh";

/** The first build of the image downloads packages. */
export const SSH_HOST_TIMEOUT_MS = 300_000;

/** A container with an ssh server, and a Docker CLI that uses the host's engine. */
export class SshHost {
  private constructor(
    readonly id: string,
    readonly port: string,
    private readonly folder: string,
  ) {}

  static async start(): Promise<SshHost> {
    await docker("build", "-q", "--network", "host", "-t", IMAGE, join(__dirname, "ssh-host"));
    const folder = await mkdtemp(join(tmpdir(), "drover-ssh-"));
    for (const name of ["key", "other"])
      await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(folder, name)]);
    const socket = "/var/run/docker.sock:/var/run/docker.sock";
    const id = await docker(
      "run",
      "-d",
      "--label",
      "drover.test=docker-plugin",
      "-p",
      "127.0.0.1::22",
      "-v",
      socket,
      IMAGE,
    );
    const host = new SshHost(id, (await docker("port", id, "22/tcp")).split(":").at(-1) ?? "", folder);
    await docker("exec", id, "mkdir", "-pm", "700", "/root/.ssh");
    await docker("cp", join(folder, "key.pub"), `${id}:/root/.ssh/authorized_keys`);
    await docker("exec", id, "chown", "0:0", "/root/.ssh/authorized_keys");
    return host;
  }

  /** The provider's inputs. The server rejects the key `other`. */
  config(key: "key" | "other" = "key"): { host: string; sshOpts: string } {
    const options = [
      "StrictHostKeyChecking=no",
      "UserKnownHostsFile=/dev/null",
      "LogLevel=ERROR",
      "IdentitiesOnly=yes",
    ];
    const sshOpts = ["-i", join(this.folder, key), ...options.flatMap((option) => ["-o", option])];
    return { host: `ssh://root@127.0.0.1:${this.port}`, sshOpts: JSON.stringify(sshOpts) };
  }

  /** The pids of the connections' remote processes. */
  async connections(): Promise<string[]> {
    const script = 'grep -alz "^dial-stdio$" /proc/[0-9]*/cmdline | cut -d/ -f3';
    const lines = (await docker("exec", this.id, "sh", "-c", script)).split("\n");
    return lines.filter((line) => line !== "");
  }

  /** Deletes the machine out of band. */
  async kill(): Promise<void> {
    await docker("rm", "-f", "-v", this.id);
  }

  async remove(): Promise<void> {
    await this.kill().catch(() => {});
    await rm(this.folder, { recursive: true, force: true });
  }
}
