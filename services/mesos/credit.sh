#!/bin/bash
# credit.sh <programs> <root>: puts below the root the version and licence of each of Debian's packages that the programs
# have beside them or within them.
set -euo pipefail

beside=$(find "$1" -type f -name 'lib*.so*' ! -name libmesos.so ! -name libshim.so -printf '*/%f\n')
within=$(grep -o 'lib[a-z0-9-]*\.a\b' "$(dirname "$0")/executors/build.sh" | sed 's#^#*/#')
set -f
packages=$(dpkg-query --search $beside $within '*/libstdc++.a' '*/nlohmann/json.hpp' | cut -d: -f1 | sort -u)
mkdir -p "$2/var/lib/dpkg/status.d"
for package in $packages; do
  dpkg-query --status "$package" > "$2/var/lib/dpkg/status.d/$package"
  # One that is missing is for `drover sbom` to tell of.
  licence=/usr/share/doc/$package/copyright
  [ ! -e "$licence" ] || install -D -m 644 "$licence" "$2$licence"
done
