#!/bin/bash
# copy-licenses.sh <programs> <root>: records the version and licence of every Debian package that is bundled with the
# programs or statically linked into them.
set -euo pipefail

bundled=$(find "$1" -type f -name 'lib*.so*' ! -name libmesos.so ! -name libshim.so -printf '*/%f\n')
linked=$(grep -o 'lib[a-z0-9-]*\.a\b' "$(dirname "$0")/link.sh" | sed 's#^#*/#')
. /etc/os-release
set -f
packages=$(dpkg-query --search $bundled $linked '*/libstdc++.a' '*/nlohmann/json.hpp' | cut -d: -f1 | sort -u)
mkdir -p "$2/var/lib/dpkg/status.d"
for package in $packages; do
  # The final image is of another Debian release.
  { dpkg-query --status "$package"; echo "Debian-Release: $VERSION_ID"; } > "$2/var/lib/dpkg/status.d/$package"
  # `drover sbom` reports missing licences.
  licence=/usr/share/doc/$package/copyright
  [ ! -e "$licence" ] || install -D -m 644 "$licence" "$2$licence"
done
