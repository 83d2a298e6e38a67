/**
 * Fills an image store with hard links into another one, which is safe because layers are immutable.
 * The arguments are the names of both volumes under /volumes.
 */
export const seedScript = `set -eu
from=/volumes/$1/_data to=/volumes/$2/_data
[ -d "$to/image" ] && exit 0
rm -rf "$to/.overlay2" "$to/.image" "$to/overlay2"
cp -al "$from/overlay2" "$to/.overlay2"
cp -a "$from/image" "$to/.image"
mv "$to/.overlay2" "$to/overlay2"
mv "$to/.image" "$to/image"`;

/** Where machines mount their cluster's layers. */
export const layersFolder = "/var/lib/drover-layers";

/**
 * Like {@link seedScript}, for a machine. Creating and deleting a link for every file takes each machine a second, so the
 * cluster has one set of them in the volume that is the third argument. A machine gets one symbolic link for each layer.
 * The layer database is kept with them, because a store that is rebuilt under the same name has other folders.
 */
export const seedMachineScript = `set -eu
from=/volumes/$1/_data to=/volumes/$2/_data shared=/volumes/$3/_data/$1
[ -d "$to/image" ] && exit 0
exec 9>"$shared.lock"
flock 9
if [ ! -d "$shared/links" ]; then
  rm -rf "$shared"
  mkdir "$shared" "$shared/.links"
  cp -al "$from/overlay2" "$shared/layers"
  tar -c -C "$from/overlay2" --exclude=diff . | tar -x -C "$shared/.links"
  cp -a "$from/image" "$shared/image"
  cd "$shared/layers"
  for layer in */diff; do ln -s "${layersFolder}/$1/layers/$layer" "$shared/.links/$layer"; done
  mv "$shared/.links" "$shared/links"
fi
flock -u 9
rm -rf "$to/.overlay2" "$to/.image" "$to/overlay2"
cp -a "$shared/links" "$to/.overlay2"
cp -a "$shared/image" "$to/.image"
mv "$to/.overlay2" "$to/overlay2"
mv "$to/.image" "$to/image"`;
