import { renderPlaceholderLines } from "./placeholders";

export const bootScriptPath = "/usr/local/sbin/drover-boot";

/** The cluster's resolver configuration, installed at every boot. */
export const resolverFile = "/etc/drover/resolv.conf";

/** Runs the boot script at every boot, so that an interrupted first boot resumes. */
export const bootUnit = `[Unit]
Description=Finish setting up this machine
After=network-online.target
Wants=network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${bootScriptPath}
TimeoutStartSec=1200
Restart=on-failure
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

export interface BootArgs {
  engine: boolean;
  /** Debian packages in addition to Docker. */
  packages?: readonly string[];
  dataDisk?: readonly string[];
  /** Names of the units of the machine's role. */
  units: readonly string[];
  /** Files that contain placeholders. */
  placeholderFiles: readonly string[];
  /** The addresses of the cluster's resolvers. */
  resolvers: readonly string[];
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

/** The script that runs at every boot, after all files are written. It is idempotent. */
export function renderBootScript(args: BootArgs): string {
  const packages = args.packages ?? [];
  return `#!/bin/sh
set -eu
${args.engine ? kernelLines : ""}${args.dataDisk ? diskLines(args.dataDisk) : ""}mkdir -p /disk/ssd/data /disk/ssd/log
${renderPlaceholderLines(args.placeholderFiles, args.resolvers[0] ?? "")}${args.engine ? engineLines : ""}${packages.length > 0 ? packageLines(packages) : ""}${unitLines(args)}`;
}

/** Passes all units to one call, because each systemctl call reloads every unit. */
function unitLines({ engine, units }: BootArgs): string {
  const first = engine ? ["drover-resolver.service", "docker.service"] : [];
  const all = [...first, ...units];
  return [
    ...(all.length > 0 ? [`systemctl enable ${all.join(" ")}\n`] : []),
    ...(engine ? [`systemctl start ${first.join(" ")}\n`] : []),
    ...(units.length > 0 ? [`systemctl start --no-block ${units.join(" ")}\n`] : []),
  ].join("");
}

/** Waits for the lock, which unattended upgrades may hold after a first boot. */
const aptInstall = "DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=300";

const engineLines = `# Install Docker if the image lacks it. From Debian 13 on, the client is a separate package.
command -v dockerd >/dev/null && command -v docker >/dev/null || {
  apt-get update -q
  ${aptInstall} docker.io $(grep -qs '^12' /etc/debian_version || echo docker-cli)
}
`;

function packageLines(packages: readonly string[]): string {
  const names = packages.join(" ");
  return `dpkg -s ${names} >/dev/null 2>&1 || {
  apt-get update -q
  ${aptInstall} ${names}
}
`;
}
