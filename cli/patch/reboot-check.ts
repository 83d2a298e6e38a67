/** Debian's flag for a pending reboot. It is on a tmpfs, so the reboot clears it. */
export const rebootFlag = "/run/reboot-required";

/** The line that {@link rebootCheck} prints. */
export const rebootPending = "reboot pending";

/**
 * Matches the packages of the kernel, Docker and GlusterFS, with or without an architecture. Their running code cannot
 * be replaced under running tasks. The pattern is valid in both JavaScript and awk.
 */
export const rebootPackages =
  /^(linux-image-[^:]+|docker[.]io|docker-ce|containerd|containerd[.]io|runc|glusterfs-(client|common|server)|lib(glusterfs|glusterd|gfapi|gfchangelog|gfrpc|gfxdr)[0-9]+)(:|$)/;

/**
 * Reports a pending reboot. Docker and GlusterFS never set Debian's flag, and kernels set it only on some hosts, so
 * dpkg's log and /boot are checked as well. Only upgrades count, because a first boot installs these packages.
 * The boot is the start of process 1: in a machine container, `btime` is the host's.
 */
export const rebootCheck = `ticks=$(cut -d' ' -f22 /proc/1/stat 2>/dev/null || echo 0)
booted=$(($(sed -n 's/^btime //p' /proc/stat) + ticks / $(getconf CLK_TCK) + 1))
upgraded=$(zcat -f /var/log/dpkg.log* 2>/dev/null |
  awk -v booted="$(date -d "@$booted" '+%F %T')" '$3 == "upgrade" && ($1 " " $2) > booted && $4 ~ /${rebootPackages.source}/')
kernels=$(find /boot -maxdepth 1 -name 'vmlinuz-*' -newerct "@$booted" 2>/dev/null || true)
if [ -e ${rebootFlag} ] || [ -n "$upgraded$kernels" ]; then echo '${rebootPending}'; fi`;
