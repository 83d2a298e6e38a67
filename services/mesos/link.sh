#!/bin/bash
# link.sh <libmesos.so> <objects> <folder>: links all programs, and bundles their libraries. The machine must provide
# glibc 2.34 and GCC 11's libstdc++ or later, as Debian 12 and Ubuntu 22.04 do.
set -euo pipefail

library=$(realpath "$1") objects=$(realpath "$2") out=$(realpath -m "$3")
cd "$(dirname "$0")"
mkdir -p "$out"/{sasl2,libexec}
strip --strip-unneeded "$library" -o "$out/libmesos.so"

gcc -shared -fPIC -O1 library/shim.c -o "$out/libshim.so" -Wl,--version-script=library/shim.map \
  -Wl,--no-as-needed -l:libcurl-gnutls.so.4
for name in libcurl.so.4 libssl.so.1.0.0 libcrypto.so.1.0.0 libapr-1.so.0 libsvn_delta-1.so.1 libsvn_subr-1.so.1; do
  ln -sf libshim.so "$out/$name"
done

# Lazy binding, because some symbols of libmesos are missing. DT_RPATH applies to transitive libraries (unlike
# DT_RUNPATH), and is not inherited by the agent's children (unlike LD_LIBRARY_PATH).
link_launcher() {
  g++ "${@:2}" -o "$out/$1" -L"$out" -lmesos -l:libsasl2.so.2 \
    -Wl,--as-needed,--unresolved-symbols=ignore-in-shared-libs,-z,lazy,--disable-new-dtags,-rpath,"\$ORIGIN:\$ORIGIN/.."
}
link_launcher mesos-master "$objects"/{mesos-master,start,settings}.o
link_launcher mesos-agent "$objects"/{mesos-agent,start,settings,task-limits}.o
link_launcher libexec/mesos-containerizer-library "$objects/mesos-containerizer.o"
link_launcher libexec/mesos-io-switchboard "$objects/mesos-io-switchboard.o"

# Bundle the remaining libraries, and the SASL plugin that agents authenticate with.
ldd "$out/mesos-agent" | awk '$3 ~ /^\/(usr\/)?lib/ {print $3}' \
  | grep -vE '/lib(c|m|dl|rt|pthread|resolv|stdc\+\+|gcc_s)\.so' | xargs cp -L -t "$out"
cp -L /usr/lib/x86_64-linux-gnu/sasl2/libcrammd5.so "$out/sasl2"

# Link everything except glibc statically, because the programs run directly on the slave. Without PIE there are no
# relocations at start-up, so the executors on a machine share nearly all their memory.
# Each program keeps only the parts of executors.o that it calls.
link_static() {
  g++ -no-pie -static-libstdc++ -static-libgcc -Wl,--gc-sections,-s -o "$out/libexec/$1" "$objects/executors.o" "${@:2}"
}
link_executor() {
  link_static "$1" "-Wl,--defsym=main=$2" "$objects"/{mesos.pb,tls}.o -l:libprotobuf-lite.a -l:libssl.a -l:libcrypto.a
}
link_executor mesos-executor commandExecutorMain
link_executor mesos-docker-executor dockerExecutorMain
link_executor mesos-default-executor defaultExecutorMain
link_executor mesos-limits limitsMain
link_static mesos-containerizer "$objects"/{containerizer,mesos.pb}.o -l:libprotobuf-lite.a
# The shared libraries are those bundled for libmesos, one folder up.
link_static mesos-fetcher "$objects/fetcher.o" -l:libarchive.a -l:libacl.a -l:libbz2.a -l:liblzma.a -l:libz.a \
  -lcurl-gnutls -l:libnettle.so.8 -l:libzstd.so.1 "-Wl,--disable-new-dtags,-rpath,\$ORIGIN/.."

# The image of the pause container that holds a pod's network namespace.
gcc -Os -static -nostdlib -s executors/hold.c -o "$objects/hold"
tar -C "$objects" --owner=0 --group=0 -cf "$out/libexec/pod-network.tar" hold
