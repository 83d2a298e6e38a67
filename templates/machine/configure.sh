#!/bin/bash
# Applies the configuration in this script's folder to the machine. It runs as root, and travels with each configuration.
# docs/design/machines.md describes the folder and the commands.
set -euo pipefail
# A lost connection must not interrupt a change.
trap '' HUP PIPE
shopt -s nullglob inherit_errexit
umask 022

here=$(cd "$(dirname "$0")" && pwd)
state=/var/lib/drover
at=$state/config
undo=$at/undo
unit_folder=/etc/systemd/system
# Running containers mount these files, so only `tidy` deletes them.
mounted=/var/lib/docker/drover-files
export stage=$here/files

say() { echo "$*" 2>/dev/null || true; }
complain() { echo "$*" >&2 || true; }
lines() { [ ! -e "$1" ] || cat "$1"; }
has_line() { grep -qsxF -- "$2" "$1"; }
contains_line() { [[ $'\n'$1$'\n' == *$'\n'"$2"$'\n'* ]]; }
listed() { awk -v kind="$1" '$1 == kind { print $2 }' "${2:-$here/manifest}"; }
hook() { [ ! -e "$here/hooks/$1" ] || sh -e "$here/hooks/$1" </dev/null; }
part_of() { awk -v unit="$1" '$1 == "part" { part = $2 } $1 == "unit" && $2 == unit { print part }' "$here/manifest"; }

# Releases up to 0.2.0 configured a machine through its user data, which always had this file.
is_new() { [ -e $at/new ] || { [ ! -e $at/current ] && [ ! -e /etc/drover/resolv.conf ]; }; }

# Lists what those releases may have installed, so that it is removed unless the configuration has it.
earlier_manifest() {
  local path
  for path in $unit_folder/drover-*.{service,timer}; do
    if grep -q '^\[Install\]' "$path"; then echo "unit ${path##*/}"; fi
  done
  for path in volumes mesos-agent edge haproxy glusterd; do
    [ ! -e $unit_folder/$path.service ] || echo "unit $path.service"
  done
  find /etc/drover /usr/local/sbin/drover-* $unit_folder/drover-* $unit_folder/*.d/{await-*,sandboxes.con[f]} \
    $unit_folder/docker.service.d/50-proxy.con[f] /opt/drover/metrics/slaves.pro[m] -type f -printf 'file %p -\n'
}

# The manifest of what is on the machine, including an unfinished change.
former_manifest() {
  if [ -e $undo/former ]; then cat $undo/former $undo/manifest
  elif [ -e $at/current ]; then cat $at/current/manifest
  elif ! is_new; then earlier_manifest
  fi
}

# Replaces the placeholders of templates/cloud-init/placeholders.ts.
fill_placeholders() {
  local files address interface zone=
  mapfile -t files < <(listed template | sed "s,^,$here/,")
  [ ${#files[@]} -gt 0 ] || return 0
  address=$(ip -4 -o route get "$(listed neighbour)" | sed 's/.* src \([0-9.]*\).*/\1/')
  interface=$(ip -4 -o address show to "$address" | awk '{ print $2; exit }')
  if grep -q @ZONE@ "${files[@]}"; then zone=$(hook zone); fi
  sed -i "s/@HOSTNAME@/$(hostname)/g; s/@ADDRESS@/$address/g; s/@ZONE@/$zone/g; s/@INTERFACE@/$interface/g" "${files[@]}"
}

# A new machine may not have logged in to its registry yet, so failures are retried.
pull() {
  local deadline=$((SECONDS + timeout)) error logins=$stage/etc/drover/registry-logins config=()
  if grep -qsF "\"${1%%/*}\"" "$logins/config.json"; then config=(--config "$logins"); fi
  say "pulling $1"
  until error=$(timeout "$timeout" docker "${config[@]}" pull --quiet "$1" 2>&1); do
    if [ $SECONDS -ge $deadline ] || { ! is_new && [ $((SECONDS + timeout - deadline)) -ge 10 ]; }; then
      complain "cannot pull $1: $error"
      return 1
    fi
    sleep 2
  done
}

# Drover's own images are in no public registry. Without a registry of the cluster, they are copied to the machine.
fetch_images() {
  local images image present
  mapfile -t images < <(listed image)
  [ ${#images[@]} -gt 0 ] || return 0
  present=$(docker image ls --format '{{.Repository}}:{{.Tag}}')
  for image in "${images[@]}"; do
    if contains_line "$present" "$image" || docker image inspect "$image" >/dev/null 2>&1; then continue; fi
    if [[ $image != drover/* ]]; then pull "$image"
    elif [ -n "${DROVER_IMAGE_SOURCE:-}" ]; then $DROVER_IMAGE_SOURCE "$image" | docker load --quiet >/dev/null
    else
      complain "the image $image is not on the machine"
      return 1
    fi
  done
}

differs() {
  local modes
  [ -e "$1" ] && cmp -s "$stage$1" "$1" || return 0
  mapfile -t modes < <(stat -c '%a %u %g' "$stage$1" "$1")
  [ "${modes[0]}" != "${modes[1]}" ]
}

active_among() {
  local state
  while read -r state; do
    case $state in active | reloading | refreshing) echo "$1" ;; esac
    shift
  done < <(systemctl is-active "$@")
}

# Compares the configuration with the machine's files, and sets `changed`, `obsolete` and `actions`.
# An action is "<method> <unit>". Each unit has one, the most disruptive.
plan() {
  local kind name list action unit own running part='' wanted=()
  local -A is_wanted=() method=() rank=([reload]=1 [restart]=2 [drain]=3)
  changed=() obsolete=() actions=()
  former=$(former_manifest)
  while read -r kind name list; do
    case $kind in
    part) part=$name ;;
    drain) if hook "$part.drain"; then wanted+=("drain:$name"); fi ;;
    file)
      is_wanted[$name]=1
      if differs "$name"; then
        changed+=("$name")
        wanted+=("$list")
      fi
      ;;
    esac
  done <"$here/manifest"
  while read -r kind name list; do
    [ "$kind" = file ] && [ -z "${is_wanted[$name]:-}" ] && [ -e "$name" ] && [[ $name != "$mounted"/* ]] || continue
    is_wanted[$name]=1
    obsolete+=("$name")
    wanted+=("$list")
  done <<<"$former"
  for action in $(tr , ' ' <<<"${wanted[*]}") $(lines $undo/pending | tr ' ' :); do
    [ "$action" != - ] || continue
    unit=${action#*:}
    [ "${rank[${method[$unit]:-reload}]}" -gt "${rank[${action%%:*}]}" ] || method[$unit]=${action%%:*}
  done
  [ ${#method[@]} -gt 0 ] || return 0
  own=$(listed unit)
  running=$(active_among "${!method[@]}")
  # The units of Debian's packages come first, then ours in the order of the configuration.
  for unit in "${!method[@]}"; do
    if ! contains_line "$own" "$unit" && ! contains_line "$former" "unit $unit" && contains_line "$running" "$unit"; then
      actions+=("${method[$unit]} $unit")
    fi
  done
  for unit in $own; do
    [ -n "${method[$unit]:-}" ] || continue
    if contains_line "$former" "unit $unit" || contains_line "$running" "$unit"; then actions+=("${method[$unit]} $unit"); fi
  done
}

# Does everything that needs no interruption, and prints what `apply` would do.
prepare() {
  local part action
  fill_placeholders
  if is_new; then
    touch $at/new
    say "state new"
    return
  fi
  fetch_images
  hook packages
  for part in $(listed part); do
    hook "$part.prepare" >&2 || { complain "$part cannot be prepared"; return 1; }
  done
  plan
  for action in "${actions[@]}"; do say "action $action"; done
  [ ! -e $undo ] || say "state unfinished"
  [ ! -e $at/drained ] || say "state drained"
}

# Sets `active`, `detail`, `restarts` and `job`.
read_unit() {
  local name value
  active='' detail='' restarts=0 job=''
  while IFS='=' read -r name value; do
    case $name in
    ActiveState) active=$value ;;
    SubState) detail=$value ;;
    NRestarts) restarts=$value ;;
    Job) job=$value ;;
    esac
  done < <(systemctl show --property=ActiveState,SubState,NRestarts,Job "$1")
}

# A unit that was failing before a change cannot show whether the change is good.
was_working() {
  read_unit "$1"
  [ "$active" = active ] || { [ "$active" = activating ] && [[ $detail != auto-restart* ]] && [ "$restarts" = 0 ]; }
}

report_failure() {
  complain "$1 $2. Its last messages:"
  journalctl --quiet --output=cat --lines=8 --unit="$1" >&2 || true
}

# Succeeds unless a unit has exited since it was restarted.
has_survived() {
  read_unit "$1"
  [[ $detail != auto-restart* ]] && { [ -n "$job" ] || { [ "$restarts" = 0 ] && [[ $active != failed && $active != inactive ]]; }; }
}

# systemd refuses to start a unit that has failed too often.
restart() {
  systemctl reset-failed "$1" 2>/dev/null || true
  systemctl restart --no-block "$1"
}

await_unit() {
  local deadline=$((SECONDS + timeout)) part
  part=$(part_of "$1")
  while has_survived "$1"; do
    if [ -z "$job" ] && [ "$active" = active ] && hook "$part.check" >/dev/null 2>&1; then return 0; fi
    [ $SECONDS -lt $deadline ] || { report_failure "$1" "does not work after $timeout s"; return 1; }
    sleep 0.2
  done
  report_failure "$1" "has failed"
  return 1
}

# Docker may still create the container of an interrupted start, whose name then makes the next start fail.
await_second_start() { await_unit "$1" >/dev/null 2>&1 || { restart "$1" && await_unit "$1"; }; }

# systemd restarts a unit with any unit that it requires.
was_restarted_already() { systemctl show --value --property=Requires "$1" | tr ' ' '\n' | grep -xFf $undo/watched >/dev/null; }

# Replaces files atomically. The first argument is the folder that has them.
# Perl, which is part of every Debian system, renames them all in one process.
place() {
  local from=$1 path folder
  shift
  [ $# -gt 0 ] || return 0
  for path; do
    folder=${path%/*}
    if [ ! -d "$folder" ]; then
      while [ ! -d "${folder%/*}/" ]; do folder=${folder%/*}; done
      # An existing server deletes these when it leaves the cluster.
      echo "$folder" >>$state/folders
      mkdir -p "${path%/*}"
    fi
    cp -p "$from$path" "$path.drover-new"
  done
  sync "${@/%/.drover-new}"
  perl -e 'rename("$_.drover-new", $_) or warn("cannot replace $_: $!\n"), exit 1 for @ARGV' "$@"
}

# Deletes a file, or puts back the one that the machine had before Drover.
remove() {
  local path
  for path; do
    if [ -e "$state/before$path" ]; then place $state/before "$path"; else rm -f "$path"; fi
    [[ $path != /etc/drover/*/* && $path != "$unit_folder"/*.d/* ]] || rmdir --ignore-fail-on-non-empty "${path%/*}" 2>/dev/null || true
  done
}

# Records what `roll_back` needs. An interrupted change keeps its earlier records.
begin() {
  local path unit added
  mkdir -p $undo/files $state/before
  added=$(lines $undo/added)
  for path in "${changed[@]}" "${obsolete[@]}"; do
    if [ -e "$undo/files$path" ] || contains_line "$added" "$path"; then continue; fi
    if [ ! -e "$path" ]; then
      echo "$path" >>$undo/added
      continue
    fi
    install -D /dev/null "$undo/files$path.partial"
    cp -p "$path" "$undo/files$path.partial"
    mv "$undo/files$path.partial" "$undo/files$path"
    # A file of the server's owner. An earlier release has saved those that it replaced.
    if [[ $path != *drover* && ! -e $state/before$path && $former != *"file $path "* ]] && { is_new || [ -e $at/current ]; }; then
      # With --parents, Debian 12's cp fails for an absolute path.
      mkdir -p "$state/before${path%/*}"
      cp -a "$path" "$state/before$path"
    fi
  done
  [ ${#actions[@]} -eq 0 ] || printf '%s\n' "${actions[@]}" >$undo/pending
  cat "$here/manifest" >>$undo/manifest
  [ -e $undo/former ] || listed unit <(echo "$former") | while read -r unit; do
    if systemctl is-active --quiet "$unit"; then echo "$unit"; fi
  done >$undo/running
  [ -e $undo/former ] || echo "$former" >$undo/former
  find $undo -type f -exec sync {} +
}

# The folder itself is changed last, so that an interrupted chown is repeated.
create_folders() {
  local kind path owner
  while read -r kind path owner; do
    [ "$kind" = folder ] || continue
    mkdir -p "$path"
    [ "$(stat -c %u "$path")" = "${owner%:*}" ] || chown -R "$owner" "$path"
  done <"$here/manifest"
}

# Names of a kind that the first manifest has and the second lacks.
only_in() { listed "$1" <(echo "$2") | grep -vxFf <(listed "$1" <(echo "$3")) | sort -u || true; }

# Nothing runs on a new machine yet, and its units wait for the rest of the cluster, so none is awaited.
start_new_machine() {
  local units action
  mapfile -t units < <(listed unit)
  hook packages
  systemctl daemon-reload
  [ ${#units[@]} -gt 0 ] || return 0
  systemctl enable --quiet --no-reload "${units[@]}"
  for action in "${actions[@]}"; do
    if [ "${action% *}" = reload ]; then systemctl reload-or-restart --no-block "${action#* }"; else systemctl restart --no-block "${action#* }"; fi
  done
  systemctl start --no-block "${units[@]}"
  if has_line "$here/manifest" "unit docker.service"; then timeout "$timeout" systemctl start docker.service; fi
}

take_action() {
  local method=$1 unit=$2
  if was_working "$unit" || has_line $undo/watched "$unit"; then
    say "${method/drain/restart} ${unit%.service}"
  else
    echo "restart $unit" >>$undo/taken
    restart "$unit"
    return
  fi
  echo "$method $unit" >>$undo/taken
  if [ "$method" = reload ]; then
    timeout "$timeout" systemctl reload-or-restart "$unit" || { report_failure "$unit" "cannot be reloaded"; return 1; }
  else
    echo "$unit" >>$undo/watched
    restart "$unit" || return
    if was_restarted_already "$unit"; then await_second_start "$unit"; else await_unit "$unit"; fi
  fi
}

change_units() {
  local action added
  systemctl daemon-reload || return
  # Since the last finished change, because an interrupted one may not have started them.
  mapfile -t added < <(only_in unit "$(cat "$here/manifest")" "$(cat $undo/former)")
  if [ ${#added[@]} -gt 0 ]; then
    systemctl enable --quiet --no-reload "${added[@]}" && systemctl start --no-block "${added[@]}" || return
  fi
  for action in "${actions[@]}"; do
    # shellcheck disable=SC2086
    take_action $action || return
    sed -i "/^$action\$/d" $undo/pending
  done
}

# Exits with 3 when a unit has failed. The caller then rolls back.
apply() {
  local unit
  plan
  begin
  for unit in $(only_in unit "$former" "$(cat "$here/manifest")"); do
    systemctl disable --quiet --now "$unit" 2>/dev/null || true
  done
  [[ ${changed[*]} != *"$mounted"/* ]] || install -d -m 0700 $mounted
  place "$stage" "${changed[@]}"
  remove "${obsolete[@]}"
  create_folders
  if is_new; then start_new_machine; else change_units || exit 3; fi
}

verify() {
  local unit
  for unit in $(lines $undo/watched | sort -u); do
    has_survived "$unit" || { report_failure "$unit" "has failed"; exit 3; }
  done
}

# Puts back the files of the last finished change, and repeats the actions that were taken, the last one first.
roll_back() {
  local unit method saved status=0
  [ -e $undo/former ] || return 0
  for unit in $(only_in unit "$(cat $undo/manifest)" "$(cat $undo/former)"); do
    # Debian's own units ran before they were in a configuration.
    if has_line $undo/added "$unit_folder/$unit"; then systemctl disable --quiet --now "$unit" 2>/dev/null || true; fi
  done
  mapfile -t saved < <(find $undo/files -type f ! -name '*.partial' -printf '/%P\n')
  place $undo/files "${saved[@]}"
  # shellcheck disable=SC2046
  remove $(lines $undo/added)
  systemctl daemon-reload
  for unit in $(only_in unit "$(cat $undo/former)" "$(cat "$here/manifest")"); do
    systemctl enable --quiet --now --no-block "$unit" || status=1
  done
  while read -r method unit; do
    # Before 0.3.0 this unit could not be reloaded, and a restart takes the mount from every task. Either client will do.
    if [ "$method $unit" = "reload drover-shared-volume.service" ] && systemctl is-active --quiet "$unit"; then continue; fi
    if [ "$method" = reload ]; then timeout "$timeout" systemctl reload-or-restart "$unit" || status=1
    elif ! restart "$unit"; then status=1
    elif has_line $undo/watched "$unit"; then await_second_start "$unit" || status=1
    fi
  done < <(lines $undo/taken | tac | awk '!seen[$2]++')
  # A unit that stopped because one that it requires had failed does not start by itself.
  lines $undo/running | xargs -r systemctl start --no-block || status=1
  rm -rf $undo "$stage"
  return $status
}

commit() {
  local kind image tag
  while read -r kind image tag; do
    if [ "$kind" = image ] && [ -n "$tag" ]; then docker tag "$image" "$tag"; fi
  done <"$here/manifest"
  only_in creates "$(former_manifest)" "$(cat "$here/manifest")" | xargs -r rm -rf
  rm -rf "$stage"
  sync "$here/manifest" "$here/configure"
  rm -rf $at/current
  mv -T "$here" $at/current
  rm -rf $undo $at/new $at/rejected
  sync $at
}

# Removes Drover's images and the core services' files that no container and no configuration needs, not even one that
# is waiting for its turn.
tidy() {
  local used folder
  [ ! -e $undo ] && has_line "$here/manifest" "unit docker.service" || return 0
  # One request, because a task's container can disappear before a second.
  used=$(docker ps --all --no-trunc --format '{{.Image}}\n{{.Mounts}}')
  for folder in "$mounted"/*; do
    [[ $used$(listed file) == *"$folder/"* ]] || rm -rf "$folder"
  done
  docker image ls --format '{{.Repository}}:{{.Tag}}' | { grep -E '(^|/)drover/[a-z-]+:[0-9a-f]{12}$' || true; } |
    { grep -vxFf <(echo "$used"; listed image <(cat $at/*/manifest)) || true; } | xargs -r docker image rm >/dev/null 2>&1 || true
}

has_tasks() { pgrep -f '^/opt/drover/mesos/libexec/mesos-[a-z-]*executor' >/dev/null; }

# Applies a configuration that the machine has fetched by itself. Only an update can drain the machine.
catch_up() {
  local planned
  planned=$(prepare)
  if [[ $planned == *"action drain "* ]] && has_tasks; then
    say "the new configuration needs a drain: run drover up"
    return
  fi
  if "$0" apply "$timeout" && "$0" verify; then
    fetch_images
    commit
  elif ! is_new; then
    listed serial >$at/rejected
    roll_back
    return 1
  fi
}

timeout=${2:-120}
if [ -z "${DROVER_HAS_LOCK:-}" ]; then
  export DROVER_HAS_LOCK=1
  exec flock --close --wait 900 $at/lock "$0" "$@"
fi
case ${1:-} in
prepare | apply | verify | commit | tidy) "$1" ;;
fetch-images | roll-back | catch-up) "${1/-/_}" ;;
*) complain "usage: $0 prepare|apply|verify|fetch-images|commit|roll-back|tidy|catch-up [timeout in seconds]"; exit 2 ;;
esac
