import { brickProcess, type Guard } from "./guard";

/**
 * Listens on a brick's earlier ports for a minute after each of its starts.
 *
 * A brick gets a new port at every start. A GlusterFS 11 client or self-heal daemon that is refused at the port that
 * glusterd gave it retries that port forever, so the replica misses its writes and is never healed. After one accepted
 * connection, it asks glusterd again.
 *
 * Argument: the brick directory.
 */
const script = `#!/bin/sh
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
`;

export const portGuard: Guard = {
  name: "drover-port-guard",
  description: "Direct the shared volume's clients to the brick's new port",
  script,
};
