import { zooKeeperPort } from "@drover/lib/ports";
import { sharedVolume } from "@drover/lib/shared-volume";
import type { ConfigPart } from "../machine/config";
import { textfileFolder } from "./node-exporter";

/**
 * The slaves that the cluster should have, as metrics. They are not in Prometheus' configuration, so that scaling
 * restarts nothing.
 * @param inScaleSets the number of slaves whose names the cloud chooses
 */
export function expectedSlaves(hostnames: readonly string[], inScaleSets: number): ConfigPart {
  const content = `# HELP drover_slave_expected A slave that the environment configures.
# TYPE drover_slave_expected gauge
${hostnames.map((name) => `drover_slave_expected{slave="${name}"} 1\n`).join("")}# HELP drover_scale_set_slaves_expected The configured capacity of all scale sets.
# TYPE drover_scale_set_slaves_expected gauge
drover_scale_set_slaves_expected ${inScaleSets}
`;
  return { name: "expected-slaves", files: [{ path: `${textfileFolder}/slaves.prom`, content }] };
}

/** A unit that runs a script periodically, and publishes its output. A timer would log every run. */
function collector(name: string, script: string, args: string, seconds: number): ConfigPart {
  const [program, file] = [`/usr/local/sbin/drover-${name}`, `${textfileFolder}/${name}.prom`];
  const unit = `[Unit]
Description=Drover's ${name} for node-exporter

[Service]
ExecStartPre=/bin/mkdir -p ${textfileFolder}
ExecStart=/bin/sh -c 'while true; do ${program} ${args} >${file}.new; mv ${file}.new ${file}; sleep ${seconds}; done'
Restart=always

[Install]
WantedBy=multi-user.target
`;
  return {
    name,
    files: [{ path: program, content: script, permissions: "0755" }],
    units: { [`drover-${name}.service`]: unit },
    creates: [file, `${file}.new`],
  };
}

const awkFunctions = String.raw`
  function family(name, help) { printf "# HELP %s %s\n# TYPE %s gauge\n", name, help, name }
  function gauge(name, help, value) { family(name, help); print name, value }`;

/** Prints GlusterFS' heal summary as metrics. The argument is the volume. */
export const healScript = String.raw`#!/bin/sh
success=1
summary=$(timeout 120 nice gluster --mode=script volume heal "$1" info summary) || { success=0 summary=; }
echo "$summary" | awk -v success=$success '${awkFunctions}
  function by_brick(name, help, values, brick) {
    family(name, help)
    for (brick in values) printf "%s{brick=\"%s\"} %d\n", name, brick, values[brick]
  }
  /^Brick / { split($2, parts, ":"); brick = parts[1] }
  /^Status: / { connected[brick] = ($2 == "Connected") }
  /^Total Number of entries: [0-9]/ { unhealed[brick] = $NF }
  END {
    by_brick("drover_volume_brick_connected", "Whether a replica of the shared volume is online.", connected)
    by_brick("drover_volume_brick_unhealed_entries", "Entries that other replicas lack, or that are in split brain.", unhealed)
    gauge("drover_volume_heal_check_success", "Whether the heal status could be read.", success)
  }'
`;

/** The shared volume's heal status. Reading it starts a GlusterFS client, so it is read only every 5 minutes. */
export const healMetrics = (): ConfigPart => collector("heal-metrics", healScript, sharedVolume.name, 300);

/** Prints a ZooKeeper member's response to "mntr" as metrics. The arguments are its address and port. */
export const zooKeeperScript = `#!/bin/sh
timeout 10 bash -c 'exec 3<>/dev/tcp/$0/$1 && printf mntr >&3 && cat <&3' "$1" "$2" 2>/dev/null | awk '${awkFunctions}
  $1 == "zk_server_state" { state = $2 }
  $1 == "zk_znode_count" { gauge("zookeeper_znodes", "Nodes in the tree.", $2) }
  $1 == "zk_ephemerals_count" { gauge("zookeeper_ephemeral_znodes", "Ephemeral nodes in the tree.", $2) }
  $1 == "zk_approximate_data_size" { gauge("zookeeper_data_bytes", "Approximate size of the tree.", $2) }
  $1 == "zk_watch_count" { gauge("zookeeper_watches", "Watches of the clients.", $2) }
  $1 == "zk_num_alive_connections" { gauge("zookeeper_connections", "Client connections.", $2) }
  $1 == "zk_outstanding_requests" { gauge("zookeeper_outstanding_requests", "Queued requests.", $2) }
  $1 == "zk_synced_followers" { gauge("zookeeper_synced_followers", "Followers in sync with this leader.", $2) }
  $1 == "zk_avg_latency" { gauge("zookeeper_average_latency_seconds", "Average latency of requests.", $2 / 1000) }
  $1 == "zk_avg_fsynctime" { gauge("zookeeper_average_fsync_seconds", "Average time to sync the log.", $2 / 1000) }
  END {
    gauge("zookeeper_serving", "Whether the member is part of a quorum and serves clients.", (state != ""))
    gauge("zookeeper_leader", "Whether the member is the leader.", (state == "leader" || state == "standalone"))
  }'
`;

/** ZooKeeper's own statistics. Debian builds it without the Prometheus provider. */
export const zooKeeperMetrics = (address: string): ConfigPart =>
  collector("zookeeper-metrics", zooKeeperScript, `${address} ${zooKeeperPort}`, 15);
