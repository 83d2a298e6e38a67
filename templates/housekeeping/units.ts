/** Holds the delivered scripts and settings. */
export const housekeepingFolder = "/etc/drover/housekeeping";

export const stateFolder = "/var/lib/drover";

/** Stops a unit when an existing server leaves the cluster, whichever release wrote its uninstall script. */
export const stopWithCluster = "PartOf=drover-boot.service";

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
    timer: `[Unit]
${stopWithCluster}

[Timer]
OnActiveSec=1h
OnUnitInactiveSec=${interval}
RandomizedDelaySec=10min

[Install]
WantedBy=timers.target
`,
  };
}
