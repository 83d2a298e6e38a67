import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { stringify } from "yaml";
import { bootPart } from "../../../templates/cloud-init/boot";
import { renderMetaData, renderUserData } from "../../../templates/cloud-init/user-data";
import type { ConfigPart } from "../../../templates/machine/config";
import { dockerPart } from "../../../templates/machine/docker";
import { resolverPart } from "../../../templates/machine/resolver";
import { adminUser } from "../../../templates/machine/ssh";
import { booted, MachineConfigurator } from "../machine-config/machine";
import { waitForSsh } from "../ssh/wait-for-ssh";

const suiteLabel = "drover.test=gluster";

/** The network of each test file, and of the bench, by the third octet of its addresses. */
const thirdOctets = {
  volume: 7,
  tls: 8,
  bench: 9,
  secrets: 10,
  config: 45,
  services: 46,
  exporter: 47,
  own: 11,
  cluster: 12,
  reserve: 13,
  mixed: 14,
  housekeeping: 31,
  patch: 41,
  images: 42,
  builder: 43,
  scaleSet: 32,
  locks: 15,
  guest: 77,
} as const;

/** What a test machine has in addition to {@link baseParts}. */
export type Role = Partial<ConfigPart> | readonly ConfigPart[];

const resolvers = ["127.0.0.11"];

/** The configuration of every test machine. */
export const baseParts: readonly ConfigPart[] = [
  bootPart({}),
  resolverPart({ domain: "drover.test", resolvers }),
  dockerPart({ resolvers }),
];

/** The account on machines that simulate existing servers. */
export const owner = "admin";

/** Machines on a network of their own, from the real machine image, booted by the real cloud-init. */
export class Machines {
  readonly subnet: string;
  readonly network: string;
  private readonly label: string;
  private readonly folder = mkdtempSync(join(tmpdir(), "drover-machines-"));
  private readonly key = generateKeyPair();

  private constructor(
    /** The image of the machines that boot next. */
    public image: string,
    private readonly third: number,
    name: string,
  ) {
    this.subnet = `10.79.${third}.0/24`;
    this.network = `drover-test-gluster-${name}`;
    this.label = `drover.test.machines=${name}`;
  }

  /**
   * @param name distinguishes test files, which may run concurrently
   * @param isClosed the network has no route out
   */
  static async make(name: keyof typeof thirdOctets, isClosed = false): Promise<Machines> {
    const machines = new Machines(await buildTestImage("machine"), thirdOctets[name], name);
    await machines.clear();
    await docker(
      ...["network", "create", "--label", suiteLabel, "--label", machines.label],
      ...[`--internal=${isClosed}`, "--subnet", machines.subnet, machines.network],
    );
    return machines;
  }

  address(number: number): string {
    return `10.79.${this.third}.${10 + number}`;
  }

  name(number: number): string {
    return `${this.network}-${number}`;
  }

  /** The options of `docker run` that put a container on the network, and remove it with the machines. */
  membership(number: number): string[] {
    return ["--name", this.name(number), ...this.labels, "--network", this.network, "--ip", this.address(number)];
  }

  /** The options that have a container or a volume removed with the machines. */
  get labels(): string[] {
    return ["--label", suiteLabel, "--label", this.label];
  }

  /** The host's address on the network. */
  get gateway(): string {
    return `10.79.${this.third}.1`;
  }

  get publicKey(): string {
    return this.key.public.trim();
  }

  /** A machine's data disk, which outlives its container. */
  disk(number: number): string {
    return `${this.name(number)}-data`;
  }

  /** @param user default: the account that Drover's user data creates */
  target(number: number, user = adminUser): SshTarget {
    return {
      hostname: `m${number}`,
      address: this.address(number),
      user,
      privateKey: this.key.private,
      hostKeyAlias: `${this.name(number)}.${Date.now()}`,
      stack: "test",
      knownHostsFile: join(this.folder, "known_hosts"),
    };
  }

  /** Boots a machine as a cloud does, on its previous disk if it has one, and gives it its first configuration. */
  async boot(number: number, role: Role, dockerOptions: readonly string[] = []): Promise<void> {
    await this.start(number, this.userData(number), dockerOptions);
    await this.setUp(number, [...baseParts, ...(Array.isArray(role) ? role : [{ name: "role", ...role }])]);
  }

  /** Gives a machine that has only its bootstrap a configuration. */
  async setUp(number: number, parts: readonly ConfigPart[]): Promise<void> {
    const target = this.target(number);
    const connection = await waitForSsh(target, booted, `docker logs ${this.name(number)}`, 180, () => {});
    const machine = new MachineConfigurator(target, 180, () => {}, connection);
    const images = parts.flatMap(({ images = [] }) => images);
    try {
      await machine.prepare({ parts, serial: 1, neighbour: this.address(number) }, images);
      await machine.setUp(images);
    } finally {
      machine.close();
    }
  }

  /** A machine's user data. */
  userData(number: number, parts: readonly ConfigPart[] = []): string {
    return renderUserData({ hostname: `m${number}`, sshPublicKey: this.publicKey, parts });
  }

  /** A file with the private key of all machines. */
  get keyFile(): string {
    const file = join(this.folder, "key");
    writeFileSync(file, this.key.private, { mode: 0o600 });
    return file;
  }

  /**
   * Everything that a set-up could leave on a machine except images: files with mode, size and link target,
   * accounts, data folders, mounts, network links, firewall rules and failed units.
   */
  everythingOn(number: number): Promise<string> {
    return this.run(
      number,
      `until systemctl is-active --quiet ssh && systemctl is-active --quiet cloud-init; do sleep 0.2; done
find /etc /opt /usr /home /disk/ssd /var/lib -xdev -not -type d -printf '%p %m %s %l\n' \
  | grep -vE '^/(etc/[a-z]+- |var/lib/(docker|containerd|systemd|private|cloud|dbus)/)|/.sudo_as_admin|/__pycache__/' | sort
cat /etc/passwd /etc/group /etc/resolv.conf /etc/nsswitch.conf
find /mnt /disk -type d | sort
cut -d ' ' -f 2 /proc/mounts | grep -E '^/(mnt|disk|var/lib/drover)'
ls /sys/class/net
iptables-save 2>/dev/null | grep -E 'DROVER|DOCKER' | grep -v DOCKER-USER || true
systemctl list-units --failed --plain --no-legend`,
    );
  }

  /** Boots a machine without Drover. @returns its owner's login */
  async bootOwned(number: number): Promise<SshTarget> {
    const account = { name: owner, shell: "/bin/bash", sudo: "ALL=(ALL) NOPASSWD:ALL" };
    const users = [{ ...account, ssh_authorized_keys: [this.key.public] }];
    await this.start(number, `#cloud-config\n${stringify({ users, ssh_genkeytypes: ["ed25519"] })}`);
    return this.target(number, owner);
  }

  /** Boots a machine with this user data, and does not configure it. */
  async start(
    number: number,
    userData: string,
    dockerOptions: readonly string[] = [],
    hostname = `m${number}`,
  ): Promise<void> {
    const seed = join(this.folder, hostname, "cloud", "seed", "nocloud");
    mkdirSync(seed, { recursive: true });
    writeFileSync(join(seed, "user-data"), userData);
    writeFileSync(join(seed, "meta-data"), renderMetaData(hostname, hostname));
    await docker("volume", "create", "--label", suiteLabel, "--label", this.label, this.disk(number));
    await docker(
      ...["create", "--hostname", hostname, ...this.membership(number)],
      ...["SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE"].map((capability) => `--cap-add=${capability}`),
      ...["seccomp", "apparmor"].map((profile) => `--security-opt=${profile}=unconfined`),
      ...["--cgroupns=host", "--volume=/sys/fs/cgroup:/sys/fs/cgroup", "--volume=/var/lib/docker"],
      ...[`--volume=${this.disk(number)}:/disk/ssd`, "--tmpfs=/run:exec", "--tmpfs=/run/lock", "--device=/dev/fuse"],
      ...dockerOptions,
      this.image,
    );
    await docker("cp", join(this.folder, hostname, "cloud"), `${this.name(number)}:/var/lib/`);
    await docker("start", this.name(number));
  }

  /** Updates a configured machine in place. It gets these parts in addition to {@link baseParts}. */
  async reconfigure(number: number, parts: readonly ConfigPart[], target = this.target(number)): Promise<void> {
    const machine = new MachineConfigurator(target, 180, () => {});
    try {
      await machine.prepare(
        { parts: [...baseParts, ...parts], serial: Date.now(), neighbour: this.address(number) },
        [],
      );
      await machine.apply();
      await machine.verify();
      await machine.commit();
      await machine.tidy();
    } finally {
      machine.close();
    }
  }

  /** Runs a script on a machine, without SSH. */
  run(number: number, script: string): Promise<string> {
    return docker("exec", this.name(number), "bash", "-ec", script);
  }

  /** Deletes a machine, and its disk if `disk` is true. */
  async lose(number: number, disk: boolean): Promise<void> {
    await docker("rm", "-fv", this.name(number));
    if (disk) await docker("volume", "rm", this.disk(number));
  }

  private async clear(): Promise<void> {
    const ids = await docker("ps", "-aq", "--filter", `label=${this.label}`);
    if (ids) await docker("rm", "-fv", ...ids.split("\n"));
    const volumes = await docker("volume", "ls", "-q", "--filter", `label=${this.label}`);
    if (volumes) await docker("volume", "rm", ...volumes.split("\n"));
    const networks = await docker("network", "ls", "-q", "--filter", `label=${this.label}`);
    if (networks) await docker("network", "rm", ...networks.split("\n"));
  }

  async remove(): Promise<void> {
    await this.clear();
    rmSync(this.folder, { recursive: true });
  }
}
