import { stringify } from "yaml";
import { searchDomain } from "../named/zone";
import { bootScriptPath, bootUnit, renderBootScript, resolverFile } from "./boot";
import { renderDaemonJson } from "./daemon";
import { aptConfig, type Mirrors, proxyVariables } from "./mirrors";
import { filesWithPlaceholders, placeholders } from "./placeholders";

/** The SSH account for operators and Drover. Key authentication only. */
export const adminUser = "drover";

/** A file that is written at first boot. */
export interface MachineFile {
  path: string;
  content: string;
  /** Octal, "0644" by default. */
  permissions?: string;
}

export interface UserDataArgs {
  /** {@link placeholders}.hostname leaves the name to the cloud. */
  hostname: string;
  /** The cluster's domain. Single-label names are resolved under it. */
  domain: string;
  /** Addresses of the cluster's resolvers: the core machines. */
  resolvers: readonly string[];
  /** An external resolver, for machines that need DNS before the cluster's resolvers run. Default: none. */
  fallbackResolver?: string;
  /** The cluster's public SSH key in authorized_keys format. During a rotation: two keys, one per line. */
  sshPublicKey: string;
  /** False on machines that run no containers. Default: true. */
  engine?: boolean;
  /** The SSH host keys to generate. Default: only Ed25519, because other types take seconds and Drover does not use them. */
  hostKeyTypes?: readonly string[];
  mirrors?: Mirrors;
  /** Candidate device paths of the /disk/ssd disk. Default: it is on the root disk, or already mounted. */
  dataDisk?: readonly string[];
  /** Extra Docker engine settings. */
  daemon?: object;
  /** Debian packages of the machine's role. */
  packages?: readonly string[];
  /** Files of the machine's role. */
  files?: readonly MachineFile[];
  /** systemd units by name, enabled and started once Docker runs. */
  units?: Readonly<Record<string, string>>;
}

/** Installs the cluster's resolvers at every boot, replacing what a DHCP client or container engine wrote. */
const resolverUnit = `[Unit]
Description=Resolve names through the cluster's DNS servers
Before=docker.service
After=network.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c '[ ! -L /etc/resolv.conf ] || rm /etc/resolv.conf; cat ${resolverFile} > /etc/resolv.conf'

[Install]
WantedBy=multi-user.target
`;

export const sshdConfigFile = "/etc/ssh/sshd_config.d/50-drover.conf";

/** Drover checks each core service over a separate connection. */
export const sshdLimits = "MaxStartups 64\nMaxSessions 64\n";

const sshdConfig = `PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin no
X11Forwarding no
AllowUsers ${adminUser}
${sshdLimits}`;

/** cloud-init reads YAML 1.1, which would parse the host name `no` as false. */
const yamlStyle = { lineWidth: 0, compat: "yaml-1.1" };

/** The cloud-init user data of a machine: the same on every cloud. */
export function renderUserData(args: UserDataArgs): string {
  const { engine = true, mirrors = {} } = args;
  const units = { ...args.units };
  const files: MachineFile[] = [
    { path: sshdConfigFile, content: sshdConfig },
    { path: unitPath("drover-boot.service"), content: bootUnit },
    ...(engine ? engineFiles(args, mirrors) : []),
    ...Object.entries(units).map(([name, content]) => ({ path: unitPath(name), content })),
    ...(args.files ?? []),
  ];
  const boot = renderBootScript({
    ...args,
    engine,
    units: Object.keys(units),
    placeholderFiles: filesWithPlaceholders(files),
  });
  const named = args.hostname !== placeholders.hostname;
  const config = {
    ...(named && { hostname: args.hostname, fqdn: `${args.hostname}.${args.domain}` }),
    manage_etc_hosts: false,
    ...aptConfig(mirrors),
    groups: ["docker"],
    users: [
      {
        name: adminUser,
        groups: ["docker"],
        shell: "/bin/bash",
        lock_passwd: true,
        sudo: "ALL=(ALL) NOPASSWD:ALL",
        ssh_authorized_keys: args.sshPublicKey.split("\n"),
      },
    ],
    ssh_pwauth: false,
    ssh_genkeytypes: args.hostKeyTypes ?? ["ed25519"],
    ssh: { emit_keys_to_console: false },
    disable_root: true,
    // The ephemeral disk would otherwise be mounted over /mnt, hiding the shared volume.
    mounts: [["ephemeral0"]],
    write_files: [...files, { path: bootScriptPath, content: boot, permissions: "0755" }].map(
      ({ path, content, permissions = "0644" }) => ({ path, content, permissions }),
    ),
    runcmd: [["systemctl", "enable", "--now", "--no-block", "drover-boot.service"]],
  };
  return `#cloud-config\n${stringify(config, yamlStyle)}`;
}

function unitPath(name: string): string {
  return `/etc/systemd/system/${name}`;
}

/** resolv.conf allows three servers. With a fallback resolver, `rotate` is off so that the cluster's come first. */
function resolvConf({ resolvers, fallbackResolver, domain }: UserDataArgs): string {
  const addresses = fallbackResolver ? [...resolvers.slice(0, 2), fallbackResolver] : resolvers;
  const options = `timeout:1 attempts:2${fallbackResolver ? "" : " rotate"}`;
  return `${addresses.map((address) => `nameserver ${address}\n`).join("")}search ${searchDomain(domain)}\noptions ${options}\n`;
}

/** The Docker and resolver configuration. */
function engineFiles(args: UserDataArgs, mirrors: Mirrors): MachineFile[] {
  const { resolvers } = args;
  const proxy = Object.entries(proxyVariables(mirrors)).map(
    ([name, value]) => `Environment="${name}=${value.replaceAll("%", "%%")}"\n`,
  );
  const dropIn = (name: string, content: string) => ({ path: `${unitPath("docker.service.d")}/${name}`, content });
  return [
    { path: resolverFile, content: resolvConf(args) },
    { path: unitPath("drover-resolver.service"), content: resolverUnit },
    {
      path: "/etc/docker/daemon.json",
      content: renderDaemonJson({ resolvers, registryMirror: mirrors.registryMirror, extra: args.daemon }),
    },
    // Containers started without the disk would see empty directories.
    ...(args.dataDisk ? [dropIn("40-disk.conf", "[Unit]\nRequiresMountsFor=/disk/ssd\n")] : []),
    ...(proxy.length > 0 ? [dropIn("50-proxy.conf", `[Service]\n${proxy.join("")}`)] : []),
  ];
}

/** NoCloud's meta-data. A changed instance id makes cloud-init treat the machine as a new one. */
export function renderMetaData(hostname: string, instanceId: string): string {
  return stringify({ "instance-id": instanceId, "local-hostname": hostname }, yamlStyle);
}
