import { existsSync, readFileSync } from "node:fs";
import { execOn, type SshTarget } from "@drover/lib/ssh/connection";
import { shellCommand } from "@drover/lib/ssh/shell";
import { docker } from "@drover/lib/test/image";
import { readBuildRecord } from "../../../components/build-record";
import { type Machines, owner } from "../../../plugins/drover/test/machines";
import { until } from "../../cluster/support/until";
import { buildStage, rootDisk, type System } from "./disks";

const hasKvm = () => existsSync("/dev/kvm") && /\b(vmx|svm)\b/.test(readFileSync("/proc/cpuinfo", "utf8"));

/** Westmere has no AVX, which is slow to emulate. */
const processor = () => (hasKvm() ? "-accel kvm -cpu host" : "-accel tcg,thread=multi,tb-size=1024 -cpu Westmere");

/** QEMU flushes its TLB at each context switch, so the default time slice of 1.4 ms makes a busy guest thrash. */
const longTimeSlice = "w /sys/kernel/debug/sched/base_slice_ns - - - - 20000000";

const relayPort = 3142;

export interface QemuOptions {
  system: Exclude<System, "server">;
  cpus?: number;
  memoryGb?: number;
  /** Further disks by mount point. Each starts as a copy of the named volume, or empty. */
  disks?: Record<string, string | undefined>;
  /** False if the network has a DHCP server of its own. */
  offersAddress?: boolean;
  /** Written at every boot, by path. */
  files?: Record<string, string>;
  /** How a cloud presents itself to the guest. */
  cloud?: {
    /** A folder of the host. */
    cdrom: string;
    dhcpOptions: readonly string[];
    qemuOptions: readonly string[];
    /** The account that the user data creates. */
    login: SshTarget;
  };
}

export const hardwareAddressOf = (number: number) => `52:54:00:00:00:${String(number).padStart(2, "0")}`;

/** The address of a guest's resolver, which knows only outside.example.test. */
export const resolverOf = (machines: Machines, number: number): string => machines.address(number + 100);

/** Lets the guests of a network use Debian's package mirror. It is their only way out. */
export async function relayMirror(machines: Machines): Promise<void> {
  await docker(
    ...["run", "--detach", "--network=host", ...machines.labels, await buildStage("qemu")],
    ...["socat", `TCP-LISTEN:${relayPort},bind=${machines.gateway},fork,reuseaddr`, "TCP:deb.debian.org:80"],
  );
}

/** The apt setting that uses {@link relayMirror}. */
export const aptRelay = ({ gateway }: Machines): string => `Acquire::http::Proxy "http://${gateway}:${relayPort}";`;

/** A server with a Debian 13 kernel, cgroup v2 and AppArmor. It runs in a container that is removed with the machines. */
export class Guest {
  private readonly container: string;
  readonly resolver: string;

  private constructor(
    private readonly machines: Machines,
    private readonly number: number,
    private readonly login = machines.target(number, owner),
  ) {
    this.container = machines.name(number + 100);
    this.resolver = resolverOf(machines, number);
  }

  /** Boots user-mode Linux as machine `number`. It already has Drover's packages and images. */
  static async bootUserMode(machines: Machines, number: number): Promise<Guest> {
    const hypervisor = await buildStage("hypervisor");
    const disk = await rootDisk("server", hypervisor);
    const guest = await new Guest(machines, number).start([
      ...["--tmpfs=/memory:exec,size=3g", "--cap-add=SYS_PTRACE"],
      ...[`--volume=${disk}:/disk:ro`, `--volume=${readBuildRecord().store}:/store:ro`],
      ...[hypervisor, "boot-guest", machines.address(number), "2G", machines.publicKey],
    ]);
    return guest.booted();
  }

  /** Boots QEMU as machine `number`, with KVM if the processor offers it. */
  static async bootQemu(machines: Machines, number: number, options: QemuOptions): Promise<Guest> {
    return (await Guest.startQemu(machines, number, options)).booted();
  }

  /** Like {@link bootQemu}, but does not wait for the boot. */
  static async startQemu(machines: Machines, number: number, options: QemuOptions): Promise<Guest> {
    const { system, cpus = 1, memoryGb = 4, offersAddress = true, files = {}, cloud } = options;
    const qemu = await buildStage("qemu");
    const root = await rootDisk(system, qemu);
    const disks = Object.entries(options.disks ?? {}).map(([path, volume], n) => ({ path, volume, label: `data${n}` }));
    const written = Object.entries(files).map(([path, text]) => `f+~ ${path} - - - - ${btoa(text)}\n`);
    const credentials = {
      "fstab.extra": disks.map(({ label, path }) => `LABEL=${label} ${path} ext4 noatime 0 0\n`).join(""),
      "tmpfiles.extra": `f /home/${owner}/.ssh/authorized_keys 0600 ${owner} ${owner} - ${machines.publicKey}
f /etc/apt/apt.conf.d/90relay - - - - ${aptRelay(machines)}
${longTimeSlice}
${written.join("")}`,
    };
    return new Guest(machines, number, cloud?.login).start([
      ...(cloud ? [`--volume=${cloud.cdrom}:/cdrom:ro`, `--env=DHCP_OPTIONS=${cloud.dhcpOptions.join(" ")}`] : []),
      ...(hasKvm() ? ["--device=/dev/kvm"] : []),
      // A busy host otherwise gives a guest with two CPUs no more time than one with one.
      `--cpu-shares=${1024 * cpus}`,
      `--volume=${root}:/disk:ro`,
      ...disks.map(({ volume, label }) =>
        volume ? `--volume=${volume}:/disks/${label}:ro` : `--tmpfs=/disks/${label}:mode=755`,
      ),
      ...[qemu, "boot-qemu", hardwareAddressOf(number), offersAddress ? machines.address(number) : ""],
      ...`${processor()} -smp ${cpus} -m ${memoryGb}G`.split(" "),
      ...(cloud?.qemuOptions ?? []),
      ...Object.entries(credentials)
        .filter(([, text]) => text !== "")
        .flatMap(([name, text]) => ["-smbios", `type=11,value=io.systemd.credential.binary:${name}=${btoa(text)}`]),
    ]);
  }

  private async start(args: readonly string[]): Promise<this> {
    await docker(
      ...["run", "--detach", ...this.machines.membership(this.number + 100), "--device=/dev/net/tun"],
      // SYS_ADMIN lets mkfs read the overlay attributes in an image store.
      ...["NET_ADMIN", "SYS_ADMIN"].map((capability) => `--cap-add=${capability}`),
      ...["seccomp", "apparmor"].map((profile) => `--security-opt=${profile}=unconfined`),
      ...args,
    );
    return this;
  }

  private async booted(): Promise<this> {
    await this.waitForSsh();
    await this.run("systemctl is-system-running --wait || true");
    return this;
  }

  private async waitForSsh(): Promise<void> {
    await until("the guest to boot", 900, () => this.run("true")).catch(async (error: Error) => {
      throw new Error(`${error.message}\n${await docker("logs", "--tail=60", this.container)}`);
    });
  }

  /** Loses everything that the guest has not written to its disks, and boots it again. */
  async cutPower(): Promise<void> {
    await docker("kill", this.container);
    await docker("start", this.container);
    await this.waitForSsh();
  }

  async remove(): Promise<void> {
    await docker("rm", "--force", "--volumes", this.container);
  }

  /** Runs a script as root. */
  async run(script: string): Promise<string> {
    return (await execOn(this.login, shellCommand(["sudo", "bash", "-ec", script]), 600_000)).trim();
  }
}
