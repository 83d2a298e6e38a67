#!/bin/sh
# Runs the real parsers on rendered files, and prints only their errors.
# Usage, inside one of Drover's images: parsers.sh <image> <directory>. Each subdirectory holds a file or a set of related files.
cd "$2" || exit
each() {
  find . -name "$1" | while read -r file; do errors=$($2 "$file" 2>&1) || echo "$file: $errors"; done
}
named() { sed "s#file \".*\"#file \"$PWD/${1%/*}/zone\"#" "$1" | named-checkconf -z /dev/stdin; }

case $1 in
  haproxy) each haproxy.cfg "haproxy -c -dW -f" ;;
  bind) each named.conf named ;;
  machine)
    each '*.sh' "bash -n"
    each '*.rules' "iptables-restore --test --noflush"
    each '*.rules6' "ip6tables-restore --test --noflush"
    # Keep only errors about a line in these files: the programs and other units that they reference are absent.
    find . -name '*.service' -exec systemd-analyze verify --man=no {} + 2>&1 | grep "^$PWD/.*:[0-9]*:"
    python3 - 2>&1 << END
import glob, json, yaml
for file in glob.glob("*/user-data"):
    if yaml.load(open(file), yaml.CSafeLoader) != json.load(open(file + ".json")):
        print(file, "is parsed differently by cloud-init's YAML library:", open(file).read(80))
END
    ;;
esac
true
