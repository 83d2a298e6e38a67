/** Debian's flag for a pending reboot. It is on a tmpfs, so the reboot clears it. */
export const rebootFlag = "/run/reboot-required";

/** The line that {@link rebootCheck} prints. */
export const rebootPending = "reboot pending";

/** Reports a pending reboot. Only some hosts set the flag for a new kernel, so kernels are checked as well. */
export const rebootCheck = `booted=$(sed -n 's/^btime //p' /proc/stat)
if [ -e ${rebootFlag} ] || [ -n "$(find /boot -maxdepth 1 -name 'vmlinuz-*' -newerct "@$booted" 2>/dev/null)" ]; then echo '${rebootPending}'; fi`;
