import type { Guard } from "./guard";

/**
 * Restarts a brick that has been offline for a minute, which glusterd never does:
 * - It starts bricks only when it starts or regains its quorum, so a crashed brick stays stopped.
 * - After a boot, these two events may start a brick twice. The second start fails and resets the brick's port to 0,
 *   so the brick runs but clients cannot find it.
 *
 * Arguments: the volume and the brick directory.
 */
const script = `#!/bin/sh
set -eu
volume=$1 brick=$2

is_offline() {
  process=$(pgrep -af -- "--brick-name $brick ") || return 0
  # The stored port may be outdated, but unlike a query, reading it writes no log.
  ! grep -qsx "listen-port=\${process##*listen-port=}" "/var/lib/glusterd/vols/$volume/bricks/"* || return 1
  # Unlike "volume status", this takes no cluster-wide lock.
  gluster --mode=script get-state glusterd odir /run file drover-glusterd-state >/dev/null || return 1
  grep -qx 'Volume[0-9]*.Brick[0-9]*.port: 0' /run/drover-glusterd-state
}

needs_start() {
  is_offline || return 1
  grep -qsx status=1 "/var/lib/glusterd/vols/$volume/info" || return 1
  # An empty replacement has no id until the other bricks have marked it as stale.
  getfattr -n trusted.glusterfs.volume-id "$brick" >/dev/null 2>&1 || return 1
  # With a peer missing, the restart could cost the others their quorum.
  peers=$(gluster --mode=script peer status) || return 1
  ! echo "$peers" | grep '^State:' | grep -qv 'Peer in Cluster (Connected)'
}

for check in 1 2 3; do
  sleep 20
  needs_start || exit 0
done
echo "the brick $brick is offline: restarting glusterd, which starts it"
pkill -KILL -f -- "--brick-name $brick " || true
systemctl restart --no-block glusterd
`;

export const brickGuard: Guard = {
  name: "drover-brick-guard",
  description: "Restart the shared volume's brick when it is offline",
  script,
};
