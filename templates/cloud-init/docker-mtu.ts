import type { ConfigPart } from "../machine/config";
import { daemonFile } from "../machine/docker";

const program = "/usr/local/sbin/drover-docker-mtu";

/** Existing servers may have no Python or jq. Drover's daemon.json has one top-level key per line, after a line with `{`. */
const script = `#!/bin/sh
set -eu
mtu=1500
for link in $(ip -o -4 address show | cut -d ' ' -f 2 | grep -vE '^(docker[0-9]|br-[0-9a-f]{12}$)'); do
  found=$(ip -o link show dev "$link" | sed 's/.* mtu \\([0-9]*\\).*/\\1/')
  [ "$found" -ge "$mtu" ] || mtu=$found
done
current=$(sed -n 's/^  "mtu": \\([0-9]*\\),$/\\1/p' "$1")
[ "\${current:-1500}" != "$mtu" ] || exit 0
{ printf '{\\n  "mtu": %s,\\n' "$mtu"; sed '1d; /^  "mtu": /d' "$1"; } >"$1.new"
sync "$1.new"
mv "$1.new" "$1"
`;

/**
 * Lowers the MTU of Docker's bridge to the machine's before Docker starts. Docker assumes 1500, so on an overlay network
 * large transfers hang wherever ICMP is blocked.
 */
export const dockerMtu: ConfigPart = {
  name: "mtu",
  files: [
    { path: program, content: script, permissions: "0755" },
    {
      path: "/etc/systemd/system/docker.service.d/30-mtu.conf",
      content: `[Service]\nExecStartPre=-${program} ${daemonFile}\n`,
    },
  ],
  // The file on the machine has the MTU too, so the new one would always differ.
  prepare: `sh "$stage${program}" "$stage${daemonFile}"`,
};
