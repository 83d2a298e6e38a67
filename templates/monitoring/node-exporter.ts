import { nodeExporterPort } from "@drover/lib/ports";
import { unitWord } from "../cloud-init/unit";
import { type ConfigPart, httpCheck } from "../machine/config";

const folder = "/opt/drover/node-exporter";

const script = "/usr/local/sbin/drover-node-exporter-program";

/** node-exporter publishes the *.prom files in this folder. */
export const textfileFolder = "/opt/drover/metrics";

/** Extracts the binary from its image, once per image. */
const extractScript = `#!/bin/sh
set -eu
at=${folder}
[ "$(cat $at/image 2>/dev/null)" != "$1" ] || exit 0
mkdir -p $at
docker run --rm --network=none --log-driver=none --entrypoint=cat "$1" /bin/node_exporter >$at/new
chmod 0755 $at/new
sync $at/new
mv $at/new $at/node_exporter
echo "$1" >$at/image
`;

const collectors =
  "conntrack cpu diskstats filefd filesystem loadavg meminfo netdev pressure stat textfile time uname vmstat";

const flags = [
  `--web.listen-address=:${nodeExporterPort}`,
  "--web.disable-exporter-metrics",
  "--collector.disable-defaults",
  ...collectors.split(" ").map((name) => `--collector.${name}`),
  `--collector.textfile.directory=${textfileFolder}`,
  // Each container has its own mounts and network device, which would add series without end.
  "--collector.filesystem.mount-points-exclude=^/(dev|etc|proc|run|sys|var/lib/docker/.+|disk/ssd/data/mesos-agent/.+)($|/)",
  "--collector.netdev.device-exclude=^(veth|br-)",
  // The shared volume blocks while its servers are down. Their disks are covered.
  "--collector.filesystem.fs-types-exclude=^(autofs|fuse.*|iso9660|nsfs|overlay|ramfs|squashfs|tmpfs)$",
];

/**
 * node-exporter as a process of the machine. In a container it would need more memory, and would keep block volumes
 * mounted. Its user is not `nobody`, who runs tasks and could stop it.
 */
export function nodeExporter(image: string): ConfigPart {
  const unit = `[Unit]
Description=Prometheus node-exporter
After=docker.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=+/bin/mkdir -p ${textfileFolder}
ExecStartPre=+${script} ${unitWord(image)}
ExecStart=${folder}/node_exporter ${flags.map(unitWord).join(" ")}
User=daemon
NoNewPrivileges=yes
MemoryMax=64M
Restart=always
RestartSec=5
# The first start may have to pull the image.
TimeoutStartSec=600

[Install]
WantedBy=multi-user.target
`;
  return {
    name: "node-exporter",
    files: [{ path: script, content: extractScript, permissions: "0755" }],
    units: { "drover-node-exporter.service": unit },
    images: [image],
    creates: [folder],
    check: httpCheck("127.0.0.1", nodeExporterPort, "/metrics", "200"),
  };
}
