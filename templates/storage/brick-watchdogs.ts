import type { ConfigPart } from "../machine/config";

/** A script that a server with a brick runs repeatedly while glusterd is running. */
interface Watchdog {
  /** The name of its executable and of its unit, which existing machines have too. */
  name: string;
  description: string;
  script: string;
}

/** A `pgrep -f` pattern for the brick in `$brick`. It is anchored so that it does not match another watchdog's pgrep. */
const brickProcess = '"^[^ ]*glusterfsd .*--brick-name $brick "';

/**
 * Runs a watchdog as often as GlusterFS checks the free space. A timer would log every run.
 * @param args the script's arguments
 */
function watchdogPart({ name, description, script }: Watchdog, args: readonly string[]): ConfigPart {
  const path = `/usr/local/sbin/${name}`;
  const unit = `[Unit]
Description=${description}
After=glusterd.service
PartOf=glusterd.service

[Service]
ExecStart=/bin/sh -c 'while sleep 5; do ${path} ${args.join(" ")}; done'
Restart=always

[Install]
WantedBy=glusterd.service
`;
  return {
    name: name.replace(/^drover-/, ""),
    files: [{ path, content: script, permissions: "0755", onChange: [] }],
    units: { [`${name}.service`]: unit },
  };
}

/** The watchdogs of a server that has a brick. They do nothing until the volume exists. */
export function brickWatchdogs(volume: string, brickFolder: string): ConfigPart[] {
  return [
    watchdogPart(portWatchdog, [brickFolder]),
    watchdogPart(brickWatchdog, [volume, brickFolder]),
    watchdogPart(inodeWatchdog, [volume, brickFolder, "/var/lib/glusterd"]),
  ];
}

/**
 * Listens on a brick's earlier ports for a minute after each of its starts.
 *
 * A brick gets a new port at every start. A GlusterFS 11 client or self-heal daemon that is refused at the port that
 * glusterd gave it retries that port forever, so the replica misses its writes and is never healed. After one accepted
 * connection, it asks glusterd again.
 *
 * Argument: the brick directory.
 */
const portWatchdog: Watchdog = {
  name: "drover-port-guard",
  description: "Direct the shared volume's clients to the brick's new port",
  script: `#!/bin/sh
set -eu
brick=$1 handled=/run/drover-port-guard
log=/var/log/glusterfs/bricks/$(echo "\${brick#/}" | tr / -).log

current_port() { pgrep -af ${brickProcess} | sed 's/.*listen-port=//'; }

current=$(current_port)
[ -n "$current" ] && [ "$current" != "$(cat $handled 2>/dev/null)" ] || exit 0

ports=$(grep -aohs -- '--brick-port [0-9]*' "$log.old" "$log.1" "$log" | cut -d ' ' -f 2 | tail -n 10)
# Checked again, so as not to take the port of a brick that has just been started.
for port in $(echo "$ports" | grep -vx "$(current_port)"); do
  timeout 60 systemd-socket-activate --listen="0.0.0.0:$port" --accept true 2>/dev/null &
done
wait
echo "$current" >$handled
`,
};

/**
 * Restarts glusterd when the brick has been unusable for a minute. glusterd does not repair these faults itself:
 * - It starts bricks only when it starts or regains its quorum, so a crashed brick stays stopped.
 * - After a boot, these two events may start a brick twice. The second start fails and resets the brick's port to 0,
 *   so the brick runs but clients cannot find it.
 * - It restarts the quota daemon whenever a peer reconnects, without waiting for the old one to exit. The new one may
 *   then run without its socket, and every write to the brick blocks for a minute and fails.
 *
 * Arguments: the volume and the brick directory.
 */
const brickWatchdog: Watchdog = {
  name: "drover-brick-guard",
  description: "Restart the shared volume's brick when it is unusable",
  script: `#!/bin/sh
set -eu
volume=$1 brick=$2

is_offline() {
  process=$(pgrep -af ${brickProcess}) || return 0
  # The stored port may be outdated, but unlike a query, reading it writes no log.
  ! grep -qsx "listen-port=\${process##*listen-port=}" "/var/lib/glusterd/vols/$volume/bricks/"* || return 1
  # Unlike "volume status", this takes no cluster-wide lock.
  gluster --mode=script get-state glusterd odir /run file drover-glusterd-state >/dev/null || return 1
  grep -qx 'Volume[0-9]*.Brick[0-9]*.port: 0' /run/drover-glusterd-state
}

lacks_quota_daemon() {
  grep -qsx features.quota=on "/var/lib/glusterd/vols/$volume/info" && ! grep -q '/quotad.socket$' /proc/net/unix
}

needs_restart() {
  is_offline || lacks_quota_daemon || return 1
  grep -qsx status=1 "/var/lib/glusterd/vols/$volume/info" || return 1
  # An empty replacement has no id until the other bricks have marked it as stale.
  getfattr -n trusted.glusterfs.volume-id "$brick" >/dev/null 2>&1 || return 1
  # With a peer missing, the restart could cost the others their quorum.
  peers=$(gluster --mode=script peer status) || return 1
  ! echo "$peers" | grep '^State:' | grep -qv 'Peer in Cluster (Connected)'
}

for check in 1 2 3; do
  sleep 20
  needs_restart || exit 0
done
if is_offline; then
  echo "the brick $brick is offline: restarting glusterd, which starts it"
  pkill -KILL -f ${brickProcess} || true
else
  echo "the quota daemon does not listen: restarting glusterd, which restarts it"
fi
systemctl restart --no-block glusterd
`,
};

/** A `storage.reserve` that no disk has free. */
export const blockingReserve = "1PB";

/**
 * One check of a brick's free inodes, which GlusterFS itself ignores. While too few are left, it raises `storage.reserve`
 * so that clients can create nothing; they can still read and delete. Only a server that blocked the volume unblocks it.
 *
 * Arguments: the volume, the brick directory, and glusterd's directory.
 */
export const inodeWatchdog: Watchdog = {
  name: "drover-inode-guard",
  description: "Keep inodes free on the shared volume's disk",
  script: `#!/bin/sh
set -eu
volume=$1 brick=$2 state=$3
marker=$state/drover-inodes-low normal=$state/drover-normal-reserve
[ -d "$brick" ] && [ -e "$state/vols/$volume/info" ] || exit 0
reserve=$(sed -n 's/^storage.reserve=//p' "$state/vols/$volume/info")
[ "$reserve" = ${blockingReserve} ] || [ "$reserve" = "$(cat "$normal" 2>/dev/null)" ] || echo "$reserve" >"$normal" || true
total=$(stat -f -c %c "$brick") free=$(stat -f -c %d "$brick")
# File systems that allocate inodes on demand report 0, and are never blocked.
least=$((total / 10 < 200000 ? total / 10 : 200000))
set_reserve() { gluster --mode=script volume set "$volume" storage.reserve "$1"; }

if [ "$free" -lt "$least" ]; then
  touch "$marker" || true
  [ "$reserve" != ${blockingReserve} ] || exit 0
  echo "only $free inodes are free on $brick: $volume rejects writes until files are deleted"
  set_reserve ${blockingReserve}
elif [ -e "$marker" ]; then
  echo "$free inodes are free on $brick: $volume accepts writes again"
  # 1% is GlusterFS's default.
  [ "$reserve" != ${blockingReserve} ] || set_reserve "$(grep -s . "$normal" || echo 1)"
  rm "$marker"
fi
`,
};
