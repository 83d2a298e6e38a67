import { brickProcess, type Guard } from "./guard";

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
const script = `#!/bin/sh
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
`;

export const brickGuard: Guard = {
  name: "drover-brick-guard",
  description: "Restart the shared volume's brick when it is unusable",
  script,
};
