/** Holds the scripts and settings. */
export const housekeepingFolder = "/etc/drover/housekeeping";

export const stateFolder = "/var/lib/drover";

/** A service that runs a shell command an hour after boot and then periodically. */
export function periodicUnits(description: string, command: string, interval: string) {
  return {
    service: `[Unit]
Description=${description}
After=docker.service

[Service]
Type=oneshot
ExecStart=/bin/sh -c '${command}'
TimeoutStartSec=3h
`,
    timer: `[Timer]
OnActiveSec=1h
OnUnitInactiveSec=${interval}
RandomizedDelaySec=10min

[Install]
WantedBy=timers.target
`,
  };
}
