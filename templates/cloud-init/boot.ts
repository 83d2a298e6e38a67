import { readyTimeout } from "@drover/lib/ready-timeout";
import type { ConfigPart } from "../machine/config";
import { packageFunctions } from "../machine/packages";

const bootScriptPath = "/usr/local/sbin/drover-boot";

export const bootUnitName = "drover-boot.service";

/**
 * Runs the boot script at every boot, so that an interrupted first boot resumes. User data cannot follow
 * `drover:readyTimeoutSeconds`, so the unit allows the largest value, and the setting alone limits the wait.
 */
const bootUnit = `[Unit]
Description=Finish setting up this machine
After=network-online.target
Wants=network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${bootScriptPath}
TimeoutStartSec=${readyTimeout.maxSeconds}
Restart=on-failure
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

export interface BootArgs {
  /** False on machines that run no containers. Default: true. */
  engine?: boolean;
  /** Candidate device paths of the /disk/ssd disk. Default: it is on the root disk, or already mounted. */
  dataDisk?: readonly string[];
}

/** How long to wait for a disk that the cloud attaches after boot. */
const diskTimeoutSeconds = 300;

/** Enables memory and swap accounting, and cgroup v1, the only version on which Mesos reports containers' usage. */
const kernelParameters = "cgroup_enable=memory swapaccount=1 systemd.unified_cgroup_hierarchy=0";

/**
 * Sets the kernel parameters on Debian 12 and reboots once. Debian 13 has only cgroup v2, and a container has no boot
 * loader.
 */
const kernelLines = `if grep -qs '^12' /etc/debian_version && command -v update-grub >/dev/null && [ ! -e /var/lib/drover/kernel ]; then
  mkdir -p /etc/default/grub.d /var/lib/drover
  echo 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX ${kernelParameters}"' > /etc/default/grub.d/90-drover.cfg
  update-grub
  touch /var/lib/drover/kernel
  systemctl reboot
  exit 0
fi
`;

/** Formats the data disk if it is blank, and mounts it by UUID. */
function diskLines(candidates: readonly string[]): string {
  return `if ! mountpoint -q /disk/ssd; then
  disk=
  for second in $(seq ${diskTimeoutSeconds}); do
    for candidate in ${candidates.join(" ")}; do
      if [ -b "$candidate" ]; then disk=$candidate; break 2; fi
    done
    sleep 1
  done
  [ -n "$disk" ] || { echo "no data disk: none of ${candidates.join(" ")} appeared in ${diskTimeoutSeconds} s" >&2; exit 1; }
  blkid "$disk" >/dev/null || mkfs.ext4 -q -m 1 -L drover-data "$disk"
  mkdir -p /disk/ssd
  id=$(blkid -s UUID -o value "$disk")
  grep -q "$id" /etc/fstab || echo "UUID=$id /disk/ssd ext4 defaults,nofail,noatime 0 2" >> /etc/fstab
  mount /disk/ssd
fi
`;
}

/** Prepares the kernel, the data disk and Docker at every boot. It is in the user data, and in the configuration too. */
export function bootPart({ engine = true, dataDisk }: BootArgs): ConfigPart {
  const script = `#!/bin/sh
set -eu
${engine ? kernelLines : ""}${dataDisk ? diskLines(dataDisk) : ""}mkdir -p /disk/ssd/data /disk/ssd/log
${engine ? engineLines : ""}`;
  return {
    name: "boot",
    files: [{ path: bootScriptPath, content: script, permissions: "0755" }],
    units: { [bootUnitName]: bootUnit },
    onChange: [],
  };
}

const engineLines = `${packageFunctions}finish_packages || true
# Install Docker if the image lacks it. From Debian 13 on, the client is a separate package.
if ! command -v dockerd >/dev/null || ! command -v docker >/dev/null || is_unfinished docker.io docker-cli; then
  install_packages docker.io $(grep -qs '^12' /etc/debian_version || echo docker-cli)
fi
`;
