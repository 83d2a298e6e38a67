import { stringify } from "yaml";
import { type ConfigPart, filesOf, unitsOf } from "../machine/config";
import { adminUser, sshServer } from "../machine/ssh";
import { type BootArgs, bootPart } from "./boot";
import { aptConfig, type Mirrors } from "./mirrors";
import { placeholders } from "./placeholders";

export interface UserDataArgs extends BootArgs {
  /** {@link placeholders}.hostname leaves the name to the cloud. */
  hostname: string;
  /** The cluster's public SSH key in authorized_keys format. During a rotation: two keys, one per line. */
  sshPublicKey: string;
  /** The SSH host keys to generate. Default: only Ed25519, because other types take seconds and Drover does not use them. */
  hostKeyTypes?: readonly string[];
  mirrors?: Mirrors;
  /** What else the machine needs before it has a configuration. Only files and units are used. */
  parts?: readonly ConfigPart[];
}

/** cloud-init reads YAML 1.1, which would parse the host name `no` as false. */
const yamlStyle = { lineWidth: 0, compat: "yaml-1.1" };

/** A machine's bootstrap as cloud-init user data: its account, its disk and Docker. It is the same on every cloud. */
export function renderUserData(args: UserDataArgs): string {
  const { hostname, mirrors = {} } = args;
  const parts = [sshServer(), bootPart(args), ...(args.parts ?? [])];
  const config = {
    ...(hostname !== placeholders.hostname && { hostname }),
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
    write_files: parts
      .flatMap(filesOf)
      .map(({ path, content, permissions = "0644" }) => ({ path, content, permissions })),
    runcmd: [["systemctl", "enable", "--now", "--no-block", ...parts.flatMap(unitsOf)]],
  };
  return `#cloud-config\n${stringify(config, yamlStyle)}`;
}

/** NoCloud's meta-data. A changed instance id makes cloud-init treat the machine as a new one. */
export function renderMetaData(hostname: string, instanceId: string): string {
  return stringify({ "instance-id": instanceId, "local-hostname": hostname }, yamlStyle);
}
