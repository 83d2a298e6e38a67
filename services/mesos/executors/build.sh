#!/bin/bash
# build.sh <folder>: builds mesos-containerizer, mesos-docker-executor, mesos-executor, mesos-default-executor and
# mesos-fetcher.
# Debian 12 packages: g++ libacl1-dev libarchive-dev libbz2-dev libcurl4-gnutls-dev liblzma-dev libprotobuf-dev libssl-dev nlohmann-json3-dev protobuf-compiler zlib1g-dev
set -euo pipefail

out=$(realpath -m "$1")
cd "$(dirname "$0")"
objects=$(mktemp -d)
trap 'rm -rf "$objects"' EXIT
mkdir -p "$out"

options=(-std=c++17 -Os -Wall -Wextra -ffunction-sections -fdata-sections "-I$objects" -I.)
protoc --cpp_out="$objects" mesos.proto
# Precompile the headers that nearly every file includes.
printf '#include <%s>\n' algorithm chrono filesystem functional iostream map memory mutex optional string thread vector mesos.pb.h >"$objects/common.hpp"
g++ "${options[@]}" -x c++-header "$objects/common.hpp" -o "$objects/common.hpp.gch"
printf '%s\n' ./*.cpp "$objects/mesos.pb.cc" | xargs -P "$(nproc)" -I{} \
  sh -c 'source=$1; shift; exec "$@" -c "$source" -o "$0/$(basename "$source").o"' "$objects" {} g++ "${options[@]}" -include "$objects/common.hpp"
ar rcs "$objects/all.a" "$objects"/*.o

# Link everything except glibc statically, because the programs run directly on the slave. Without PIE there are no
# relocations at start-up, so the executors on a machine share nearly all their memory.
link() {
  g++ -no-pie -static-libstdc++ -static-libgcc -Wl,--gc-sections,-s -o "$out/$1" "$objects/$2.cpp.o" "$objects/all.a" "${@:3}"
}
link mesos-containerizer containerizer
for program in docker-executor command-executor default-executor; do
  link "mesos-${program#command-}" "$program" -l:libprotobuf-lite.a -l:libssl.a -l:libcrypto.a
done
# The shared libraries are those bundled for libmesos, one folder up.
link mesos-fetcher fetcher -l:libarchive.a -l:libacl.a -l:libbz2.a -l:liblzma.a -l:libz.a \
  -lcurl-gnutls -l:libnettle.so.8 -l:libzstd.so.1 "-Wl,--disable-new-dtags,-rpath,\$ORIGIN/.."

# The image of the pause container that holds a pod's network namespace.
gcc -Os -static -nostdlib -s hold.c -o "$objects/hold"
tar -C "$objects" --owner=0 --group=0 -cf "$out/pod-network.tar" hold
