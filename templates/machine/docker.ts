import { type Mirrors, proxyVariables } from "../cloud-init/mirrors";
import { type ConfigPart, reload, unitPath } from "./config";

export interface DockerArgs {
  /** The resolvers for containers on bridge networks: BIND on the core machines. */
  resolvers: readonly string[];
  mirrors?: Mirrors;
  /** Whether /disk/ssd is a disk of its own. */
  hasDataDisk?: boolean;
  /** More settings for the machine's role. */
  daemon?: object;
}

export const daemonFile = "/etc/docker/daemon.json";

const unit = "docker.service";
const dropIn = (name: string): string => `${unitPath(unit)}.d/${name}`;
const proxyFile = dropIn("50-proxy.conf");

/** Compares what Docker reads only when it starts: the proxy, and daemon.json without the mirrors and the MTU. */
const needsRestart = String.raw`fixed() {
  cat "$1${daemonFile}" "$1${proxyFile}" 2>/dev/null | tr -d ' \n' | sed -E 's/,"registry-mirrors":\[[^]]*\]//; s/"mtu":[0-9]+,//'
}
[ "$(fixed "")" != "$(fixed "$stage")" ]`;

/** The Docker engine. It limits the size of containers' logs, and uses the cluster's DNS. */
export function dockerPart({ resolvers, mirrors = {}, hasDataDisk, daemon }: DockerArgs): ConfigPart {
  const fixed = {
    "log-driver": "json-file",
    "log-opts": { "max-size": "10m", "max-file": "3" },
    dns: resolvers,
    ...daemon,
  };
  // A reload keeps the previous mirrors if the key is missing.
  const config = { ...fixed, "registry-mirrors": mirrors.registryMirror ? [mirrors.registryMirror] : [] };
  const proxy = Object.entries(proxyVariables(mirrors))
    .map(([name, value]) => `Environment="${name}=${value.replaceAll("%", "%%")}"\n`)
    .join("");
  return {
    name: "docker",
    files: [
      { path: daemonFile, content: `${JSON.stringify(config, null, 2)}\n`, onChange: reload(unit) },
      // Containers started without the disk would see empty directories.
      ...(hasDataDisk ? [{ path: dropIn("40-disk.conf"), content: "[Unit]\nRequiresMountsFor=/disk/ssd\n" }] : []),
      ...(proxy ? [{ path: proxyFile, content: `[Service]\n${proxy}` }] : []),
    ],
    enables: [unit],
    drain: { unit, test: needsRestart, facts: { startOptions: JSON.stringify([fixed, proxy]) } },
  };
}

/**
 * Limits the files that a container may open. Containers inherit containerd's limit, which is 1,073,741,816 on Debian 13,
 * and some programs allocate memory for, or close, every possible descriptor. `default-ulimits` in daemon.json would need a
 * drain, so a drop-in sets the limit and a unit lowers it for a containerd that is already running.
 * @param limit by default Debian 12's
 */
export function openFilesLimit(limit = 1_048_576): ConfigPart {
  const script = "/usr/local/sbin/drover-open-files";
  const lower = `#!/bin/sh
set -eu
pid=$(systemctl show --property=MainPID --value containerd.service)
[ "$pid" = 0 ] || [ "$(prlimit --pid "$pid" --nofile --output=HARD --noheadings)" -le ${limit} ] ||
  prlimit --pid "$pid" --nofile=${limit}:${limit}
`;
  const lowering = `[Unit]
Description=Limit the open files of new containers
After=containerd.service
Before=${unit}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${script}

[Install]
WantedBy=multi-user.target
`;
  return {
    name: "open-files",
    files: [
      { path: script, content: lower, permissions: "0755" },
      { path: `${unitPath("containerd.service")}.d/50-drover.conf`, content: `[Service]\nLimitNOFILE=${limit}\n` },
    ],
    units: { "drover-open-files.service": lowering },
  };
}
