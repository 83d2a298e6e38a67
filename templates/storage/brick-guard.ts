import type { Guard } from "./guard";

/**
 * Restarts a brick that has been stopped for a minute. glusterd starts bricks only when it starts or regains its quorum,
 * so a brick that crashed or failed to start would stay offline.
 *
 * Arguments: the volume and the brick directory.
 */
const script = `#!/bin/sh
set -eu
volume=$1 brick=$2

needs_start() {
  ! pgrep -f -- "--brick-name $brick " >/dev/null || return 1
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
echo "the brick $brick is stopped: restarting glusterd, which starts it"
systemctl restart --no-block glusterd
`;

export const brickGuard: Guard = {
  name: "drover-brick-guard",
  description: "Restart the shared volume's brick when it has stopped",
  script,
};
