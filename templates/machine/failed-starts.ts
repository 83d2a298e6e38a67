import type { ConfigPart } from "./config";

const path = "/usr/local/sbin/drover-retry-starts";

/** Only a failed start sets a container's error, so one that was stopped on purpose stays stopped. */
export const retryStartsScript = `#!/bin/sh
docker ps --quiet --filter status=exited --filter label=drover.service |
  xargs -r docker container inspect --format '{{if .State.Error}}{{.HostConfig.RestartPolicy.Name}} {{.Name}}{{end}}' |
  sed -En 's,^(always|unless-stopped) /,,p' | xargs -r docker start
`;

// A timer would log every run. Docker's socket would start a daemon that was stopped.
const unit = `[Unit]
Description=Start the core services that Docker failed to start
After=docker.service

[Service]
ExecStart=/bin/sh -c 'while sleep 20; do systemctl is-active --quiet docker && timeout 300 ${path}; done'
Restart=always

[Install]
WantedBy=multi-user.target
`;

/** Docker restarts a container that exits, but gives up when one start fails, as it can on a machine that is busy booting. */
export const retryFailedStarts: ConfigPart = {
  name: "retry-starts",
  files: [{ path, content: retryStartsScript, permissions: "0755", onChange: [] }],
  units: { "drover-retry-starts.service": unit },
};
