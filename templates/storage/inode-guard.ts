import type { Guard } from "./guard";

/** A `storage.reserve` that no disk has free. */
export const blockingReserve = "1PB";

/**
 * One check of a brick's free inodes, which GlusterFS itself ignores. While too few are left, it raises `storage.reserve`
 * so that clients can create nothing; they can still read and delete. Only a server that blocked the volume unblocks it.
 *
 * Arguments: the volume, the brick directory, and glusterd's directory.
 */
export const inodeGuardScript = `#!/bin/sh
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
`;

export const inodeGuard: Guard = {
  name: "drover-inode-guard",
  description: "Keep inodes free on the shared volume's disk",
  script: inodeGuardScript,
};
