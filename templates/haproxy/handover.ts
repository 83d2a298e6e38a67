// Restarts a slave's HAProxy without closing a connection. See "Replacing HAProxy" in docs/design/routing.md.

import { scaledTimeout } from "@drover/lib/ready-timeout";
import { type ContainerUnitArgs, dockerRun, expanded, renderUnit, unitWord } from "../cloud-init/unit";
import type { MachineFile } from "../machine/config";
import type { EdgePaths } from "./base";

export interface HandoverArgs extends Omit<ContainerUnitArgs, "name" | "command" | "ready"> {
  /** The folders that are shared with the route controller, in the container. */
  paths: EdgePaths;
  /** The same folders on the machine. */
  machinePaths: EdgePaths;
  /** HAProxy's command with this master socket. */
  command: (masterSocket: string) => readonly string[];
}

const scriptPath = "/usr/local/sbin/drover-haproxy-handover";

/** Outside the shared folders, so that no container can set the unit's variables. */
const variablesPath = "/run/drover-haproxy.env";

/** Its value is systemd's id of the start that created the container. */
const startLabel = "drover.start";

/** How long a new container may run without serving, while its predecessor serves. */
const startTimeoutSeconds = 20;

/** haproxy.service, and the script that it runs before and after its container. */
export function proxyHandover(args: HandoverArgs): { unit: string; script: MachineFile } {
  const startId = expanded("INVOCATION_ID");
  const run = dockerRun({
    ...args,
    name: "haproxy",
    options: [...args.options, `--label=${startLabel}=${startId}`],
    command: args.command(`${args.paths.socketDir}/master-${startId}.sock`),
  });
  const unit = renderUnit(args, [
    `EnvironmentFile=-${variablesPath}`,
    ...(args.prepare ?? []).map((line) => `ExecStartPre=/bin/sh -c ${unitWord(line)}`),
    `ExecStartPre=${scriptPath} begin`,
    // Without braces, an empty variable adds no word. `-x /dev/null` would make every later reload bind new sockets.
    `ExecStart=${run} $HANDOVER_OPTIONS`,
    `ExecStartPost=${scriptPath} commit`,
    `ExecStopPost=-${scriptPath} end`,
    "# The container outlives a restart. The Docker client would pass any other signal on to HAProxy.",
    "KillSignal=SIGKILL",
    "SuccessExitStatus=SIGKILL",
  ]);
  return { unit, script: { path: scriptPath, content: renderScript(args), permissions: "0755" } };
}

/** Perl talks to the sockets, because perl-base is part of every Debian system. */
function renderScript({ paths, machinePaths, readyTimeoutSeconds = 0 }: HandoverArgs): string {
  const startSeconds = scaledTimeout(startTimeoutSeconds, readyTimeoutSeconds);
  const removeSeconds = scaledTimeout(20, readyTimeoutSeconds);
  return `#!/bin/sh
# Hands the listening sockets from one HAProxy container to the next. Run by haproxy.service.
#   haproxy            serves, or is starting
#   haproxy-previous   serves while its successor starts
#   haproxy-retired-*  accepts no connections, and is removed when its last one closes
set -eu
sockets=${machinePaths.socketDir}
routes=${machinePaths.routesDir}
own=master-$INVOCATION_ID.sock

# Runs a command on the current worker behind a master socket.
query() {
  [ -S "$sockets/$1" ] && perl -MIO::Socket::UNIX -e '
    alarm 2; $s = IO::Socket::UNIX->new($ARGV[0]) or exit 1;
    print $s "\\@1 $ARGV[1]\\n"; $s->shutdown(1); print <$s>' "$sockets/$1" "$2"
}

# Prints a line for each container: its name, its state and its start id.
list() { docker ps --all --filter 'name=^haproxy(-previous|-retired-.*)?$' --format '{{.Names}} {{.State}} {{.Label "${startLabel}"}}'; }

# Prints a column of a container's line in $containers.
field() { echo "$containers" | awk -v name="$1" -v column="$2" '$1 == name { print $column }'; }

# Directs the route controller to this start's HAProxy.
link() { ln -sfn "$own" "$sockets/master.new" && mv -T "$sockets/master.new" "$sockets/master.sock"; }

retire() {
  name=haproxy-retired-$(date +%s%N)
  if docker rename "$1" "$name"; then docker kill --signal=USR1 "$name" >/dev/null || true; fi
}

# Docker may already be removing the container, and frees its name only afterwards.
remove() {
  docker rm --force haproxy >/dev/null 2>&1 || true
  timeout ${removeSeconds} sh -c 'while docker container inspect haproxy >/dev/null 2>&1; do sleep 0.1; done'
}

# Completes or undoes an interrupted handover. It counts as done once master.sock leads to the new container.
settle() {
  containers=$(list)
  current=$(field haproxy 2)
  id=$(field haproxy 3)
  if [ -n "$current" ] && [ "$current" != running ]; then
    remove
    current=
  elif [ -n "$id" ] && [ "$(readlink "$sockets/master.sock")" != "master-$id.sock" ]; then
    if query "master-$id.sock" 'show info' | grep -q ^Pid; then retire haproxy; else remove; fi
    current=
  fi
  [ -n "$(field haproxy-previous 2)" ] || return 0
  if [ -n "$current" ]; then retire haproxy-previous; else docker rename haproxy-previous haproxy; current=running; fi
}

# Only a rollback to a unit without this script sends TERM. That unit would leave haproxy-previous accepting for ever.
trap 'settle; exit 1' TERM

case $1 in
begin)
  settle
  for socket in "$sockets"/master-*.sock; do
    id=\${socket##*/master-}
    case $containers in *"\${id%.sock}"*) ;; *) rm -f "$socket" ;; esac
  done
  options=
  if [ -n "$current" ]; then
    # The saved state is as old as the last reload, and could mark working servers as down.
    state=$(mktemp "$routes/server-state.XXXXXX")
    query master.sock 'show servers state' >"$state" && [ "$(head -n 1 "$state")" = 1 ] || echo 1 >"$state"
    chmod 644 "$state"
    mv -T "$state" "$routes/server-state"
    docker rename haproxy haproxy-previous
    options="-x ${paths.socketDir}/stats.sock"
  fi
  echo "HANDOVER_OPTIONS=$options" >${variablesPath}
  ;;
commit)
  polls=0
  until query "$own" 'show stat -1 1 -1' | grep -q '^http,FRONTEND,'; do
    kill -0 "\${MAINPID:-}" 2>/dev/null || { echo "HAProxy exited before it served" >&2; exit 1; }
    sleep 0.05
    polls=$((polls + 1))
    # The time that Docker needs to pull the image and create the container does not count.
    [ $((polls % 20)) = 0 ] && containers=$(list) && [ "$(field haproxy 2)" = running ] || continue
    deadline=\${deadline:-$(($(date +%s) + ${startSeconds}))}
    if [ -n "$HANDOVER_OPTIONS" ] && [ "$(date +%s)" -ge "$deadline" ]; then
      echo "the new HAProxy did not serve within ${startSeconds} s; the previous one keeps serving" >&2
      exit 1
    fi
  done
  link
  if [ -n "$HANDOVER_OPTIONS" ]; then
    retire haproxy-previous
    # A predecessor that binds master.sock itself replaces the link if it was being reloaded.
    link
  fi
  ;;
end)
  # systemd also runs this for a restart and after a crash.
  if systemctl list-jobs --no-legend haproxy.service | grep -qw stop; then
    list | cut -d ' ' -f 1 | xargs --no-run-if-empty docker stop -t 10 >/dev/null
  else
    settle
  fi
  ;;
esac
`;
}
