import { sharedVolume } from "@drover/lib/shared-volume";
import { type ConfigPart, reload, restart } from "../machine/config";
import { secureAccess } from "./glusterd";

const script = "/usr/local/sbin/drover-shared-volume";
const unitName = "drover-shared-volume.service";
const cachedUnitName = "drover-cached-folders.service";
const cachedList = "/etc/drover/cached-folders";

/** A command that exits once the volume is mounted and responsive. Services that need the volume start after it. */
export const waitForSharedVolume = `${script} wait`;

/**
 * By default a client caches names, attributes, small files and writes, so that the next holder of a lock on another
 * slave reads stale data. These options turn that off. The kernel still caches content, but compares a file's size and
 * time with the servers before each read. Direct I/O would avoid that too, but it breaks every shared `mmap`.
 * They are options of the client and not of the volume, so that running clients and cached folders keep their caches.
 */
const uncached = [
  ...["attribute", "entry", "negative"].map((cache) => `--${cache}-timeout=0`),
  ...["write-behind", "open-behind", "md-cache"].map((cache) => `--xlator-option=*-${cache}.pass-through=on`),
  "--xlator-option=*-quick-read.max-file-size=0",
  // Makes the kernel compare. It is documented as the default, but is off unless it is given.
  "--auto-invalidation=yes",
  // Otherwise a client keeps the file locked for a second after each write, and the next writer waits that long.
  "--xlator-option=*-replicate-*.eager-lock=off",
].join(" ");

/**
 * run: runs the client.
 * replace: starts a new client if the running one has other options, and mounts it over the old one. Running tasks keep
 * the old mount. Detaching it would leave the path empty for a moment, and take their working directory.
 * guard: mounts an empty read-only file system under the mount point, so that nothing, not even root or Docker, can
 * write to the bare directory while the volume is unmounted.
 * watch: kills a client that has waited 30 s for its volume file, so that systemd restarts it. GlusterFS itself waits
 * 30 minutes for a lost reply. Only connected time counts, because a restart would return to an unreachable first server.
 * wait: waits until a server responds for the mount. One `stat` checks both, so an unmount cannot slip in between.
 * cache: runs a second client with the default caches, and mounts folders from it. The kernel drops such a mount when it
 * cannot look up the folder, as during an outage, so they are checked repeatedly.
 * uncache: removes those mounts. Tasks keep theirs, and the client exits after the last of them.
 * Further mount points are below /mnt too, which is hidden from tasks without a container.
 */
const helperScript = `#!/bin/sh
set -euf
at=${sharedVolume.mountPoint}
cached=$at-cached
uncached='${uncached}'
# The type's name differs between versions of coreutils; its number does not.
fuse=65735546
mounted() { grep -qF " $1 fuse.glusterfs " /proc/mounts; }
detach() { while mounted "$1"; do umount -lc "$1"; done; }
responds() { [ "$(timeout 10 stat -f -c %t "$1" 2>/dev/null)" = $fuse ]; }
# A mount counts only if no later client's mount covers it.
is_cached() { awk -v at="$at" -v folder="$at$1" '$2 == at { found = 0 } $2 == folder { found = 1 } END { exit !found }' /proc/mounts; }
client() { exec /usr/sbin/glusterfs --no-daemon --process-name=fuse --log-level=WARNING --log-file=- --fuse-mountopts=nodev,nosuid "$@"; }
# A task can replace a folder with a link, so both sides are opened first and checked then.
bind() (
  [ "$(realpath -m "$cached$1")" = "$cached$1" ] && mkdir -p "$cached$1" && exec 3<"$cached$1" && cd -P "$at$1" &&
    [ "$(readlink /proc/self/fd/3) $PWD" = "$cached$1 $at$1" ] && mount -c --bind /proc/self/fd/3 .
)
command=$1
shift
# shellcheck disable=SC2086
case $command in
run)
  client $uncached "$@" "$at"
  ;;
replace)
  if tr '\\0' ' ' <"/proc/$MAINPID/cmdline" | grep -qF -- "$uncached"; then exit; fi
  next=$(mktemp -d "$at-XXXXXX")
  trap 'detach "$next"; rmdir "$next"' EXIT
  client $uncached "$@" "$next" &
  deadline=$(($(date +%s) + 60))
  until responds "$next"; do
    if [ "$(date +%s)" -gt $deadline ]; then
      echo "the new client has not reached the volume after 60 s; the old one keeps running"
      kill -KILL $!
      exit 1
    fi
    sleep 0.2
  done
  systemd-notify --pid=$!
  mount --bind "$next" "$at"
  ;;
detach)
  detach "$at"
  ;;
guard)
  # Propagate mounts below /mnt to running containers.
  mount --make-rshared /
  detach "$at"
  mkdir -p "$at"
  grep -q " $at tmpfs ro" /proc/mounts || mount -t tmpfs -o ro,size=4k,mode=0555 no-shared-volume "$at"
  ;;
watch)
  (
    set +f
    waited=0
    # The FUSE thread starts once the volume file is loaded. 5DC7 is glusterd's port, and 01 is ESTABLISHED.
    until grep -qs fuseproc /proc/"$1"/task/*/comm; do
      [ -d /proc/"$1" ] || exit
      if grep -q ':5DC7 01 ' /proc/net/tcp; then waited=$((waited + 1)); else waited=0; fi
      if [ $waited -gt 30 ]; then
        echo "no volume file after 30 s; restarting the client"
        kill -KILL "$1"
        exit
      fi
      sleep 1
    done
  ) &
  ;;
wait)
  until responds "$at"; do sleep 0.5; done
  ;;
cache)
  folders=$(cat ${cachedList})
  until responds "$at"; do sleep 1; done
  mkdir -p "$cached"
  client "$@" "$cached" &
  "$0" watch $!
  while kill -0 $!; do
    for folder in $folders; do
      if ! is_cached "$folder" && responds "$at" && responds "$cached"; then
        bind "$folder" || echo "$at$folder is not cached: it must be a folder, and no link"
      fi
    done
    sleep 3
  done
  exit 1
  ;;
uncache)
  awk -v at="$at/" '$3 == "fuse.glusterfs" && index($2, at) == 1 { print $2 }' /proc/mounts | xargs -r -n 1 umount -lc || true
  detach "$cached"
  [ ! -d "$cached" ] || rmdir "$cached"
  ;;
esac
`;

/** The client's arguments that name the volume. */
function volumeArguments(servers: readonly string[], tls: boolean): string {
  return [
    ...servers.map((server) => `--volfile-server=${server}`),
    // Force TLS: a client that connects after the volume is created but before its options are set would never use it.
    ...(tls ? ["--xlator-option=*-client-*.transport.socket.ssl-enabled=on"] : []),
    `--volfile-id=/${sharedVolume.name}`,
  ].join(" ");
}

/** Runs the client in the foreground, so that systemd retries until a server responds and restarts it after a crash. */
function unit(volume: string): string {
  return `[Unit]
Description=Shared volume ${sharedVolume.name} at ${sharedVolume.mountPoint}
After=network.target drover-resolver.service
Before=docker.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=${script} guard
ExecStart=${script} run ${volume}
ExecStartPost=${script} watch $MAINPID
ExecReload=${script} replace ${volume}
ExecStopPost=-${script} detach
NotifyAccess=all
Restart=always
RestartSec=1
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;
}

/** Mounts the shared volume on a slave. */
export function sharedVolumeClient(servers: readonly string[], tls: boolean): ConfigPart {
  return {
    name: "shared-volume",
    packages: ["glusterfs-client"],
    files: [
      { path: script, content: helperScript, permissions: "0755", onChange: reload(unitName) },
      ...(tls ? [secureAccess] : []),
    ],
    units: { [unitName]: unit(volumeArguments(servers, tls)) },
    // A restart would take the mount from every task, and a running client learns of new bricks by itself.
    onChange: [],
  };
}

/**
 * Mounts folders of the shared volume with caches, for tasks that start from then on. Add it after
 * {@link sharedVolumeClient}.
 * @param folders paths from the volume's root, without white space
 */
export function cachedFolders(servers: readonly string[], tls: boolean, folders: readonly string[]): ConfigPart {
  const outermost = [...new Set(folders)].filter((folder) => !folders.some((other) => folder.startsWith(`${other}/`)));
  const cachedUnit = `[Unit]
Description=Cached folders of the shared volume
After=${unitName}
Before=docker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${script} cache ${volumeArguments(servers, tls)}
ExecStopPost=-${script} uncache
# The client outlives the unit for as long as tasks use it.
KillMode=process
Restart=always
RestartSec=1
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;
  return {
    name: "cached-folders",
    files: [{ path: cachedList, content: `${outermost.join("\n")}\n`, onChange: restart(cachedUnitName) }],
    units: { [cachedUnitName]: cachedUnit },
    onChange: [],
  };
}
