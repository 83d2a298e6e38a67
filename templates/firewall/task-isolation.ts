import { type ConfigPart, restart } from "../machine/config";
import { hostFirewallUnit } from "./host-firewall";

/** The `docker run` option that makes the firewall treat a container as a system service. */
export const systemCgroupOption = "--cgroup-parent=system.slice";

const runtime = "/usr/local/sbin/drover-runc";

/** Docker has no setting for the capabilities that containers get by default. */
const runtimeScript = `#!/bin/sh
# runc without CAP_NET_RAW: raw sockets bypass the firewall and can capture traffic.
set -eu
without() { sed -i 's/"CAP_NET_RAW",//g; s/,\\?"CAP_NET_RAW"//g' "$1"; }
# In a container, system.slice is not at the root of the hierarchy.
place() {
  before='"cgroupsPath":"'
  grep -q "$before"system.slice/ "$1" || return 0
  sed -i "s,$before""system.slice,$before$(systemctl show --property=ControlGroup --value system.slice)," "$1"
}
option=
for word; do
  case $option in
  --bundle) without "$word/config.json"; place "$word/config.json" ;;
  --process) without "$word" ;;
  esac
  option=$word
done
exec runc "$@"
`;

/**
 * This also covers the agent's fetcher, executors and tasks without a container. The agent needs the firewall to start.
 */
const agentSettings = `[Service]
Slice=tasks.slice
ExecStartPre=/bin/systemctl is-active ${hostFirewallUnit}
# The systemd cgroup driver would put containers in system.slice, which the firewall trusts.
ExecStartPre=/bin/sh -c "docker info --format {{.CgroupDriver}},{{.DefaultRuntime}} | grep cgroupfs,walled"
`;

/** Members of a folder's group get only the group's permissions, even if others have more. */
function hidingUnit(folders: string): string {
  return `[Unit]
Description=Hide volume mounts from tasks without a container
Before=mesos-agent.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/install -d -g nogroup -m 0705 ${folders}
ExecStop=/usr/bin/install -d -g root -m 0755 ${folders}

[Install]
WantedBy=multi-user.target
`;
}

/** The Docker settings that {@link taskIsolation} needs. */
export const isolatingDaemon = {
  // On cgroup v2 the default is systemd.
  "exec-opts": ["native.cgroupdriver=cgroupfs"],
  runtimes: { walled: { path: runtime } },
  "default-runtime": "walled",
};

/**
 * Separates a slave's tasks from its system services, so that the firewall can match them by cgroup.
 * @param volumeFolders below which volumes are mounted
 */
export function taskIsolation(volumeFolders: readonly string[]): ConfigPart {
  const agentFile = "/etc/systemd/system/mesos-agent.service.d/walls.conf";
  return {
    name: "task-isolation",
    files: [
      { path: runtime, content: runtimeScript, permissions: "0755", onChange: [] },
      { path: agentFile, content: agentSettings, onChange: restart("mesos-agent.service") },
    ],
    units: { "drover-hide-volumes.service": hidingUnit(volumeFolders.join(" ")) },
  };
}
