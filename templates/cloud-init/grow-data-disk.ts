import type { ConfigPart } from "../machine/config";

const program = "/usr/local/sbin/drover-grow-data-disk";

/** A SCSI disk shows its new size only after a rescan. resize2fs does nothing if the size is unchanged. */
const script = `#!/bin/sh
set -eu
disk=$(findmnt --noheadings --output SOURCE --mountpoint /disk/ssd)
rescan=/sys/class/block/$(basename "$disk")/device/rescan
[ ! -e "$rescan" ] || echo 1 >"$rescan"
resize2fs "$disk"
`;

const service = `[Unit]
Description=Grow /disk/ssd to the size of its disk

[Service]
Type=oneshot
ExecStart=${program}
`;

const timer = `[Unit]
Description=Check whether the data disk has grown

[Timer]
OnActiveSec=0
OnUnitActiveSec=5min

[Install]
WantedBy=timers.target
`;

/** Grows a core machine's file system after the cloud has enlarged its data disk. */
export const growDataDisk: ConfigPart = {
  name: "grow-data-disk",
  files: [
    { path: program, content: script, permissions: "0755" },
    { path: "/etc/systemd/system/drover-grow-data-disk.service", content: service },
  ],
  units: { "drover-grow-data-disk.timer": timer },
};
