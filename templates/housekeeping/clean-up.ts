import { appRegistry } from "../cloud-init/app-registry";
import { configFolder } from "../machine/config";
import { stateFolder } from "./units";

export interface CleanUpArgs {
  imageDays: number;
  glusterLogMb: number;
}

/** Above this share of Docker's disk, pulled images are removed early, including those whose registry requires a login. */
const fullPercent = 80;

/** Even then, an image that has just arrived gets this long to be started. */
const minimumAgeSeconds = 3000;

/** GlusterFS appends to its logs, so they can be truncated in place. Not every machine has logrotate. */
function glusterLines(megabytes: number): string {
  return `[ ! -d /var/log/glusterfs ] || find /var/log/glusterfs -type f -name '*.log' -size +${megabytes}M \\
  -exec sh -c 'tail -c ${megabytes}M "$1" >"$1.old"; : >"$1"' sh {} ';'
`;
}

/** Docker does not record when an image was last used, so each run touches a file for every image that a container has. */
function imageLines({ imageDays }: CleanUpArgs): string {
  return `stamps=${stateFolder}/image-use
mkdir -p $stamps
images=$(docker image ls --no-trunc --digests --format '{{.ID}} {{.Repository}} {{.Tag}} {{.Digest}}')
containers=$(docker ps --all --quiet)
used=$(echo "$containers" | xargs -r docker container inspect --format '{{.Image}}' 2>/dev/null || true)
engine=$(docker info --format '{{.DockerRootDir}} {{.DriverStatus}}')
now=$(date +%s)

# Only pulled images have a digest, except in containerd's image store.
was_pulled() {
  case "$1 $engine" in ${appRegistry.host}:${appRegistry.port}/*) ;; *io.containerd.snapshotter*) return 1 ;; esac
  [ "$2" != '<none>' ]
}
is_full() { [ "$(df --output=pcent "\${engine%% *}" | tr -dc 0-9)" -ge ${fullPercent} ]; }
# The cluster's registry keeps every image that a definition names. Another may have deleted it.
is_available() {
  case $1 in ${appRegistry.host}:${appRegistry.port}/*) return 0 ;; esac
  answer=$(timeout 30 docker manifest inspect "$1" 2>&1 </dev/null) && return 0
  # Only tasks have the login of a private registry, so its images cannot be checked.
  case $answer in *unauthorized:*|*denied:*|*'no basic auth credentials'*) is_full ;; *) return 1 ;; esac
}

for stamp in $(ls $stamps); do
  case $images in *"$stamp"*) ;; *) rm "$stamps/$stamp" ;; esac
done
echo "$images" | while read -r id repository tag digest; do
  [ -n "$id" ] || continue
  case $used in *"$id"*) touch "$stamps/$id" || true; continue ;; esac
  [ -e "$stamps/$id" ] || touch "$stamps/$id" || continue
  name=$repository:$tag
  [ "$tag" != '<none>' ] || name=$repository@$digest
  # The machine's configuration names the images of its services.
  if was_pulled "$repository" "$digest" && ! grep -qsF " $name" ${configFolder}/current/manifest; then
    echo "$((now - $(stat -c %Y "$stamps/$id"))) $name $repository@$digest"
  fi
done | sort -rn | uniq | while read -r age name source; do
  if { [ "$age" -ge ${Math.ceil(imageDays * 86_400)} ] || { [ "$age" -ge ${minimumAgeSeconds} ] && is_full; }; } && is_available "$source"; then
    # Without --force, Docker refuses if a container has been created from it meanwhile.
    if docker image rm "$name" >/dev/null; then echo "removed $name"; fi
  fi
done
`;
}

/** An earlier proxy uses its image until its last connection closes, which may be long after the update. */
const tidy = `[ ! -e ${configFolder}/current ] || ${configFolder}/current/configure tidy\n`;

/** The hourly script that truncates GlusterFS's logs and removes unused images that can be pulled again. */
export function renderCleanUp(args: CleanUpArgs): string {
  return `set -eu\n${glusterLines(args.glusterLogMb)}\n${imageLines(args)}${tidy}`;
}
