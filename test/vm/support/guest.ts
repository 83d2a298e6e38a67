import { join } from "node:path";
import { execOn, type SshTarget } from "@drover/lib/ssh/connection";
import { shellCommand } from "@drover/lib/ssh/shell";
import { docker } from "@drover/lib/test/image";
import { exec } from "../../../cli/host/exec";
import { readBuildRecord } from "../../../components/build-record";
import { type Machines, owner } from "../../../plugins/drover/test/machines";
import { until } from "../../cluster/support/until";

const diskLabel = "drover.cache=guest-disk";

async function build(target: "hypervisor" | "server"): Promise<string> {
  const tag = `drover-test/${target}`;
  await docker("build", "--quiet", "--network=host", `--target=${target}`, `--tag=${tag}`, join(__dirname, "image"));
  return tag;
}

/** The volume with the root disk of the image `server`. It is built once, and replaces the disks of earlier images. */
async function rootDisk(hypervisor: string): Promise<string> {
  const server = await build("server");
  const id = await docker("image", "inspect", "--format={{.Id}}", server);
  const volume = `drover-test-guest-${id.slice(-12)}`;
  const existing = (await docker("volume", "ls", "--quiet", `--filter=label=${diskLabel}`)).split("\n");
  for (const old of existing.filter((name) => name && name !== volume)) await docker("volume", "rm", old);
  await docker("volume", "create", `--label=${diskLabel}`, volume);
  const withDisk = ["run", "--rm", "--interactive", "--network=none", `--volume=${volume}:/disk`, hypervisor];
  if (
    (
      await exec("sh", ["-c", `${shellCommand(["docker", ...withDisk])} ls /disk </dev/null`], { timeoutMs: 60_000 })
    ).includes("root")
  )
    return volume;
  const container = await docker("create", server);
  try {
    const copy = `docker export ${container} | ${shellCommand(["docker", ...withDisk, "make-disk"])}`;
    await exec("bash", ["-o", "pipefail", "-c", copy], { timeoutMs: 600_000 });
  } finally {
    await docker("rm", container);
  }
  return volume;
}

/** A server with Debian 13's user-mode Linux kernel, cgroup v2 and AppArmor. It already has Drover's images. */
export class Guest {
  private constructor(
    private readonly login: SshTarget,
    /** The address of the network's resolver, which knows only outside.example.test. */
    readonly resolver: string,
  ) {}

  /** Boots a guest as machine `number`, and waits for SSH. It is removed with the machines. */
  static async boot(machines: Machines, number: number): Promise<Guest> {
    const hypervisor = await build("hypervisor");
    const disk = await rootDisk(hypervisor);
    const outer = number + 100;
    await docker(
      ...["run", "--detach", ...machines.membership(outer), "--device=/dev/net/tun", "--tmpfs=/memory:exec,size=3g"],
      // SYS_ADMIN lets mkfs read the overlay attributes in the image store.
      ...["NET_ADMIN", "SYS_ADMIN", "SYS_PTRACE"].map((capability) => `--cap-add=${capability}`),
      ...["seccomp", "apparmor"].map((profile) => `--security-opt=${profile}=unconfined`),
      ...[`--volume=${disk}:/disk:ro`, `--volume=${readBuildRecord().store}:/store:ro`],
      ...[hypervisor, "boot-guest", machines.address(number), "2G", machines.publicKey],
    );
    const guest = new Guest(machines.target(number, owner), machines.address(outer));
    await until("the guest to boot", 400, () => guest.run("systemctl is-system-running --wait || true")).catch(
      async (error: Error) => {
        throw new Error(`${error.message}\n${await docker("logs", "--tail=60", machines.name(outer))}`);
      },
    );
    return guest;
  }

  /** Runs a script as root. */
  async run(script: string): Promise<string> {
    return (await execOn(this.login, shellCommand(["sudo", "bash", "-ec", script]), 180_000)).trim();
  }
}
