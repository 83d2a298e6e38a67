/**
 * Fills a machine's image store with hard links into the prepared store, which is safe because layers are immutable.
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
