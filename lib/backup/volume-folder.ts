import type { SshTarget } from "../ssh/connection";
import { shellWord } from "../ssh/shell";

export const tarOptions = "--numeric-owner --acls --xattrs --xattrs-include='*'";

/** A volume's files on a slave, in a form that a container can mount. */
export interface VolumeFolder {
  machine: SshTarget;
  /** Shell commands that set `$source` to a directory or to a Docker volume. `$name` is unique to this use. */
  open: string;
  /** Shell commands that undo `open`, even if that failed halfway. */
  close?: string;
}

/** A directory of the slave. Docker gets a link to it, because its options cannot hold every path. */
export function directoryFolder(machine: SshTarget, quotedPath: string): VolumeFolder {
  return {
    machine,
    // An agent creates a new volume's directory a moment after Marathon lists it.
    open: `for _ in $(seq 240); do [ -d ${quotedPath} ] && break; sleep 0.25; done
[ -d ${quotedPath} ] || { echo "its directory does not exist" >&2; exit 1; }
source=/run/$name
ln -s ${quotedPath} "$source"`,
    close: `rm -f "/run/$name"`,
  };
}

export interface ContainerRun {
  name: string;
  mode: "ro" | "rw";
  /** Shell commands for the container, which has the files at /volume. */
  command: string;
  /** A shell word with the command's input. Default: the script's own input. */
  input?: string;
  /** Runs before the folder is opened. */
  prepare?: string;
  /** More shell words for `docker run`. */
  options?: string;
  /** Runs at the end, whatever happens. */
  cleanUp?: string;
}

/**
 * Repeats a `docker run` of the container `$name` that timed out while it waited for its volume. Docker waits 2 minutes,
 * and a cloud can need longer to attach a disk. The driver goes on meanwhile.
 */
export function withSlowAttach(dockerRun: string): string {
  return `for attempt in 1 2 3 4; do
  began=$(date +%s) status=0
  ${dockerRun} || status=$?
  [ $status -ne 0 ] || break
  [ $status -eq 125 ] && [ $attempt -lt 4 ] && [ $(($(date +%s) - began)) -ge 100 ] || exit $status
  docker rm -f "$name" >/dev/null 2>&1 || true
done`;
}

/**
 * A script that runs a command in a container without a network, which sees nothing but the volume. A link among the
 * files therefore cannot lead anywhere else. The slave cleans up by itself, even if the connection breaks.
 */
export function containerScript({ open, close = ":" }: VolumeFolder, run: ContainerRun): string {
  const { name, mode, command, input, prepare = ":", options = "", cleanUp = ":" } = run;
  const dockerRun = `docker run --rm -i --name "$name" --network none --log-driver none -v "$source:/volume:$mode" ${options} --entrypoint sh "$image" -euc ${shellWord(command)}`;
  return `name=${shellWord(name)}
clean_up() {
set +e
[ -n "$finished" ] || docker rm -f "$name" >/dev/null 2>&1
${cleanUp}
[ -z "$opened" ] || { ${close}; }
}
finished= opened=
trap clean_up EXIT
trap '' PIPE
image=$(docker inspect -f '{{.Image}}' volumes)
${prepare}
opened=yes
${open}
case $source in /*) mode=${mode} ;; *) mode=${mode},nocopy ;; esac
${input ? withSlowAttach(`echo ${input} | ${dockerRun}`) : dockerRun}
finished=yes`;
}
