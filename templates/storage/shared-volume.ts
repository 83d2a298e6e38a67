import { sharedVolume } from "@drover/lib/shared-volume";
import type { ConfigPart } from "../machine/config";
import { secureAccess } from "./glusterd";

const script = "/usr/local/sbin/drover-shared-volume";

/** A command that exits once the volume is mounted and responsive. Services that need the volume start after it. */
export const waitForSharedVolume = `${script} wait`;

/**
 * guard: mounts an empty read-only file system under the mount point, so that nothing, not even root or Docker, can
 * write to the bare directory while the volume is unmounted.
 * watch: kills a client that has waited 30 s for its volume file, so that systemd restarts it. GlusterFS itself waits
 * 30 minutes for a lost reply. Only connected time counts, because a restart would return to an unreachable first server.
 * wait: waits until a server responds for the mount. One `stat` checks both, so an unmount cannot slip in between.
 */
const guardScript = `#!/bin/sh
set -eu
at=${sharedVolume.mountPoint}
# The type's name differs between versions of coreutils; its number does not.
fuse=65735546
mounted() { grep -q " $at fuse.glusterfs " /proc/mounts; }
case "$1" in
guard)
  # Propagate mounts below /mnt to running containers.
  mount --make-rshared /
  while mounted; do umount -l "$at"; done
  mkdir -p "$at"
  grep -q " $at tmpfs ro" /proc/mounts || mount -t tmpfs -o ro,size=4k,mode=0555 no-shared-volume "$at"
  ;;
watch)
  (
    waited=0
    # The FUSE thread starts once the volume file is loaded. 5DC7 is glusterd's port, and 01 is ESTABLISHED.
    until grep -qs fuseproc /proc/"$2"/task/*/comm; do
      if grep -q ':5DC7 01 ' /proc/net/tcp; then waited=$((waited + 1)); else waited=0; fi
      if [ $waited -gt 30 ]; then
        echo "no volume file after 30 s; restarting the client"
        kill -KILL "$2"
        exit
      fi
      sleep 1
    done
  ) &
  ;;
wait)
  until [ "$(timeout 10 stat -f -c %t "$at" 2>/dev/null)" = $fuse ]; do sleep 0.5; done
  ;;
esac
`;

/** Runs the client in the foreground, so that systemd retries until a server responds and restarts it after a crash. */
function unit(servers: readonly string[], tls: boolean): string {
  const from = servers.map((server) => `--volfile-server=${server}`).join(" ");
  // Force TLS: a client that connects after the volume is created but before its options are set would never use it.
  const secure = tls ? " --xlator-option=*-client-*.transport.socket.ssl-enabled=on" : "";
  return `[Unit]
Description=Shared volume ${sharedVolume.name} at ${sharedVolume.mountPoint}
After=network.target drover-resolver.service
Before=docker.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=${script} guard
ExecStart=/usr/sbin/glusterfs --no-daemon --process-name=fuse --log-level=WARNING --log-file=- --fuse-mountopts=nodev,nosuid ${from}${secure} --volfile-id=/${sharedVolume.name} ${sharedVolume.mountPoint}
ExecStartPost=${script} watch $MAINPID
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
    files: [{ path: script, content: guardScript, permissions: "0755" }, ...(tls ? [secureAccess] : [])],
    units: { "drover-shared-volume.service": unit(servers, tls) },
    // A restart would take the mount from every task, and a running client learns of new bricks by itself.
    onChange: [],
  };
}
