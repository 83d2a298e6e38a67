import { dirname } from "node:path";
import { sharedVolume } from "@drover/lib/shared-volume";
import { shellCommand, shellWord } from "@drover/lib/ssh/shell";
import { agentFolder } from "@drover/lib/volumes/copy";
import { parse } from "yaml";
import * as z from "zod";
import { bootPart, bootUnitName } from "../../../templates/cloud-init/boot";
import { tasksCgroup } from "../../../templates/cloud-init/mesos-agent";
import { type ConfigPart, configFolder, filesOf } from "../../../templates/machine/config";
import { packageFunctions } from "../../../templates/machine/packages";
import { nsswitchScript } from "../../../templates/machine/resolver";
import { adminHome, adminUser, sshdConfigFile, sshdLimits } from "../../../templates/machine/ssh";

/** The parts of user data that are applied to an existing server. Its host name and package sources stay unchanged. */
const cloudConfigSchema = z.object({
  groups: z.array(z.string()),
  users: z.tuple([
    z.object({
      name: z.string(),
      shell: z.string(),
      sudo: z.string(),
      groups: z.array(z.string()),
      ssh_authorized_keys: z.tuple([z.string()], z.string()),
    }),
  ]),
  write_files: z.array(z.object({ path: z.string(), content: z.string(), permissions: z.string() })),
  runcmd: z.array(z.array(z.string())),
});

/** Where a server records its original state and its cluster. */
const stateFolder = "/var/lib/drover";

/** Holds the instance id, which changes each time the server joins a cluster. */
export const instanceFile = `${stateFolder}/instance`;

/** Removes the cluster from the server. Its owner may run it too. */
export const leaveScript = "/usr/local/sbin/drover-leave";

const sudoersFile = `/etc/sudoers.d/${adminUser}`;

/** Folders that the cluster creates if they are missing, the innermost first. They may hold the owner's data. */
const mountPoints = [sharedVolume.mountPoint, "/disk/ssd", "/disk"];

/** Matches the chains and rules that Docker creates. DOCKER-USER is the owner's chain. */
const dockerRules =
  " DOCKER(-(ISOLATION-STAGE-.|BRIDGE|CT|FORWARD|INTERNAL))?( |$)|^-A (FORWARD|POSTROUTING) .* docker0 ";

const words = (list: readonly string[]) => [...new Set(list)].map(shellWord).join(" ");

/** A path's ancestors, the outermost first. */
function foldersOf(path: string): string[] {
  const folder = dirname(path);
  return folder === "/" ? [] : [...foldersOf(folder), folder];
}

/**
 * An idempotent root script that applies a machine's user data to an existing server. Its last line of output is the
 * content of {@link instanceFile}.
 */
export function setUpScript(userData: string): string {
  const { groups, users, write_files, runcmd } = cloudConfigSchema.parse(parse(userData));
  const [user] = users;
  const [key] = user.ssh_authorized_keys;
  const sudoers = { path: sudoersFile, content: `${user.name} ${user.sudo}\n`, permissions: "0440" };
  // Other users' logins are left to the server's owner.
  const given = write_files.map((file) => (file.path === sshdConfigFile ? { ...file, content: sshdLimits } : file));
  const paths = [...given.map(({ path }) => path), sudoers.path, leaveScript];
  const leave = leaveFile();
  const files = [...given, sudoers, leave].map(
    ({ path, content, permissions }) =>
      `printf %s ${shellWord(content)} | install -D -m ${permissions} /dev/stdin ${shellWord(path)}\n`,
  );
  return `set -eu
cd /
at=${stateFolder}
owner=${shellWord(key)}
${packageFunctions}if ! command -v sudo >/dev/null || is_unfinished sudo; then install_packages sudo >&2; fi
if [ ! -e ${instanceFile} ]; then
  if [ -n "$(docker ps -aq 2>/dev/null; docker volume ls -q 2>/dev/null; docker image ls -q 2>/dev/null)" ]; then
    echo "its Docker has containers, volumes or images that are not Drover's: give the cluster a machine of its own" >&2
    exit 1
  fi
  rm -rf $at/before $at/folders
  mkdir -p $at/before
  for file in ${words([...paths, "/etc/resolv.conf"])}; do
    if [ -e "$file" ] || [ -L "$file" ]; then cp -a --parents "$file" $at/before; fi
  done
  for folder in ${words(paths.flatMap(foldersOf))}; do
    [ -d "$folder" ] || echo "$folder" >>$at/folders
  done
  ls -d ${words(mountPoints)} >$at/mount-points 2>/dev/null || true
  if systemctl is-enabled --quiet docker 2>/dev/null; then touch $at/ran-docker; fi
  echo "$owner" >$at/owner
  cat /proc/sys/kernel/random/uuid >${instanceFile}
elif [ "$(cat $at/owner)" != "$owner" ]; then
  echo "it is part of another cluster: take that down first, or run ${leaveScript} there" >&2
  exit 1
fi
for group in ${words(groups)}; do getent group "$group" >/dev/null || groupadd --system "$group"; done
id -u ${user.name} >/dev/null 2>&1 || useradd --create-home --home-dir ${adminHome} --shell ${user.shell} ${user.name}
usermod --append --groups ${user.groups.join(",")} ${user.name}
home=$(getent passwd ${user.name} | cut -d: -f6)
install -d -m 0700 -o ${user.name} -g ${user.name} "$home/.ssh"
printf '%s\\n' ${words(user.ssh_authorized_keys)} | install -m 0600 -o ${user.name} -g ${user.name} /dev/stdin "$home/.ssh/authorized_keys"
${files.join("")}systemctl daemon-reload
systemctl try-reload-or-restart ssh
${runcmd.map((command) => `${shellCommand(command)} >&2\n`).join("")}cat ${instanceFile}
`;
}

const leaveFile = () => ({ path: leaveScript, content: renderLeaveScript(), permissions: "0755" });

/** Keeps the uninstall script current. */
export const leavePart = (): ConfigPart => ({ name: "leave", files: [leaveFile()] });

/**
 * Undoes {@link setUpScript} and the machine's configuration, and deletes what the cluster stored. It continues after
 * errors, because parts may be missing. Debian packages stay installed.
 */
function renderLeaveScript(): string {
  const bootstrap = [...filesOf(bootPart({})).map(({ path }) => path), sshdConfigFile, sudoersFile, leaveScript];
  return `#!/bin/sh
# Removes the Drover cluster from this machine. --keep-data keeps /disk/ssd/data.
at=${stateFolder}
[ -e ${instanceFile} ] || exit 0
listed() { cat ${configFolder}/current/manifest ${configFolder}/undo/manifest 2>/dev/null | awk -v kind="$1" '$1 == kind { print $2 }'; }
units="${bootUnitName} $(listed unit | grep -vx docker.service)"
# Stopping some services leaves their processes running.
systemctl kill --signal=KILL $units 2>/dev/null
systemctl stop $units 2>/dev/null
# systemd may have restarted one meanwhile.
systemctl kill --signal=KILL $units 2>/dev/null
systemctl disable $units 2>/dev/null
# Tasks with limits have cgroups outside the agent's unit.
machine=$(sed -n 's,^[^:]*:[^:]*:\\(.*\\)/init.scope$,\\1,p' /proc/1/cgroup | head -n 1)
in_trees() { find /sys/fs/cgroup"$machine"/${tasksCgroup} /sys/fs/cgroup/*"$machine"/${tasksCgroup} "$@" 2>/dev/null; }
in_trees -maxdepth 1 -name pids.max | while read -r limit; do echo 0 >"$limit"; done
for _ in $(seq 100); do
  # A process of another pid namespace is listed as 0.
  pids=$(in_trees -name cgroup.procs -exec cat {} + | grep -vx 0) || break
  kill -KILL $pids 2>/dev/null
  sleep 0.1
done
systemctl start docker
docker ps -aq | xargs -r docker rm --force --volumes >/dev/null
docker system prune --all --force --volumes >/dev/null
in_trees -depth -type d -delete
# Mesos mounts persistent volumes into sandboxes. /proc/mounts has real paths, with octal escapes.
agent=$(readlink -m ${agentFolder})
while read -r _ target _; do
  case $target/ in ${sharedVolume.mountPoint}/* | ${sharedVolume.mountPoint}-cached/ | $at/?* | "$agent"/?* | /run/drover-*) printf '%s\\n' "$target" ;; esac
done </proc/mounts | sort -r | sed 's/\\\\/&0/g' | while read -r target; do umount -l "$(printf %b "$target")"; done
[ ! -x ${nsswitchScript} ] || ${nsswitchScript} restore
pkill -KILL -u ${adminUser}
userdel --remove --force ${adminUser} 2>/dev/null
{ listed file; listed creates; } | xargs rm -rf ${words(bootstrap)}
# A package that was installed later may own a folder that the cluster created.
for folder in $(cat $at/folders 2>/dev/null); do dpkg-query --search "$folder" >/dev/null 2>&1 || rm -rf "$folder"; done
if [ -L /var/lib/glusterd ]; then
  # Delete the peers' entries. Write in place, because the file may be a mount.
  awk '!(NF == 2 && $1 == $2 && $1 ~ /^[0-9.]+$/)' /etc/hosts >$at/hosts && cat $at/hosts >/etc/hosts
  # Keep the files of Debian's package.
  rm /var/lib/glusterd
  mkdir /var/lib/glusterd
  cp -a /disk/ssd/data/glusterd/groups /disk/ssd/data/glusterd/hooks /var/lib/glusterd
fi
[ "\${1:-}" = --keep-data ] || rm -rf /disk/ssd/data /disk/ssd/log
rm -rf /var/lib/docker/drover-files /etc/drover /opt/drover /run/drover-* /run/docker/plugins/drover.sock /run/docker/plugins/rexray.sock
if [ -e /etc/default/grub.d/90-drover.cfg ]; then
  rm /etc/default/grub.d/90-drover.cfg
  update-grub
fi
[ ! -L $at/before/etc/resolv.conf ] || rm /etc/resolv.conf
cp -a $at/before/. /
systemctl daemon-reload
# It has adopted the name servers and the search domain of the cluster's resolv.conf.
systemctl try-restart systemd-resolved 2>/dev/null
if [ -e $at/ran-docker ]; then
  systemctl restart docker
else
  systemctl disable --now docker.socket docker containerd
  rm -f /etc/docker/key.json
  # Docker leaves its bridge and its rules behind.
  ip link delete docker0 2>/dev/null
  for table in filter nat; do
    rules=$(iptables -w -t $table -S | grep -E '${dockerRules}')
    printf '%s\\n' "$rules" | sed -n 's/^-A/-D/p' | xargs -r -L 1 iptables -w -t $table
    printf '%s\\n' "$rules" | sed -n 's/^-N/-X/p' | xargs -r -L 1 iptables -w -t $table
  done
fi
systemctl reset-failed $units 2>/dev/null
for folder in ${words(mountPoints)}; do grep -qsxF $folder $at/mount-points || rmdir $folder 2>/dev/null; done
systemctl try-reload-or-restart ssh
rm -rf $at
`;
}
